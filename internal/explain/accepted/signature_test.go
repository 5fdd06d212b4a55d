package accepted

import (
	"testing"

	"github.com/picklock-dev/picklock/impl"
)

func TestCovers(t *testing.T) {
	entry := impl.KnownDefect{Signatures: " Lock:  SET;Unlock: DEL after GET; "}
	for signature, want := range map[string]bool{
		"Lock: SET": true, "Lock: SET after GET": true, "Unlock: DEL after GET": true, "": true,
		"Lock: SETNX": true, "Unlock: UNLINK after GET": true, "Lock": false, "Lock: SETRANGE": false,
		"TryLock: SET": false, "Unlock: DEL": false,
	} {
		if Covers(entry, signature) != want {
			t.Errorf("%q: want %v", signature, want)
		}
	}
}

func TestAddedSignaturesAreCovered(t *testing.T) {
	signatures := []string{"Lock: A;B", "Lock: \x1b[0m\n", "Lock: SET after GET", "Lock: SETNX", "Lock: HSET"}
	entry := impl.KnownDefect{Signatures: Add("", signatures...)}
	for _, s := range signatures {
		if !Covers(entry, s) {
			t.Errorf("%q does not cover %q", entry.Signatures, s)
		}
	}
	if n := len(Split(entry.Signatures)); n != 4 {
		t.Errorf("%q has %d signatures, want 4", entry.Signatures, n)
	}
}
