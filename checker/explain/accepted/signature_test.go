package accepted

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
)

func TestCovers(t *testing.T) {
	entry := impl.KnownDefect{Signatures: " Lock:  SET;Unlock: DEL after GET; "}
	for signature, want := range map[string]bool{
		"Lock: SET": true, "Lock: SET after GET": true, "Unlock: DEL after GET": true, "": true,
		"Lock: SETNX": true, "Unlock: UNLINK after GET": true, "Lock": false, "Lock: SETRANGE": false,
		"TryLock: SET": false, "Unlock: DEL": false,
	} {
		if Covers(entry, cause.Defect{Signature: signature}) != want {
			t.Errorf("%q: want %v", signature, want)
		}
	}
}

func TestExactEntryCovers(t *testing.T) {
	entry := impl.KnownDefect{Needs: NeedsFault, Signatures: "pay(): race on {id}; pay(): race on stock; " +
		"pay(): DEL on lock:{id}; pay(): SET failed; ship(): SET; invariant: paid twice on a day"}
	for signature, want := range map[string]bool{
		"pay(): race on {id}": true, "pay(): race on stock and {id}": true, "pay(): race on coupon and {id}": false,
		"refund(): race on {id}": false, "pay(): race on {id}:total": false, "pay()": false,
		"pay(): UNLINK after GET on lock:{id}": true, "pay(): DEL on mail": false, "job: DEL on lock:{id}": false,
		"pay(): connect failed": true, "refund(): connect failed": false, "pay(): GET failed": false,
		"ship(): SET on any": true, "ship(): SET failed": false, cause.Unattributed: true,
		"invariant: paid twice on a day": true, "invariant: paid twice on a day again": false,
	} {
		if Covers(entry, cause.Defect{Signature: signature}) != want {
			t.Errorf("%q: want %v", signature, want)
		}
	}
}

func TestInvalidEntriesAreRefused(t *testing.T) {
	for _, test := range []struct {
		name, signatures, needs string
		valid                   bool
	}{
		{"data/stale/read", "pay(): race on {id}; job: race on a; a.b/c(): DEL after GET on x", NeedsNoFault, true},
		{"data/stale/read", "pay(); pay(): connect failed; pay(): SET failed; invariant:; Lock: SET", NeedsFault, true},
		{"code/failed/process", cause.Unattributed, NeedsUnknown, true},
		{"data/stale/read", "pay(): race on {id}", "", true},
		{"data/stale/read", "", NeedsNoFault, true},
		{"data/stale/read", "pay(): race on {id}", "none", false},
		{"data/stale/read", "pay: race on {id}", NeedsNoFault, false},
		{"data/stale/read", "pay(): race on a, pay(): race on b", NeedsNoFault, false},
		{"busy-waiting", "", NeedsNoFault, false},
	} {
		entry := impl.KnownDefect{Name: test.name, Reason: "later", Signatures: test.signatures, Needs: test.needs}
		if err := Check(entry, []string{"busy-waiting"}); (err == nil) != test.valid {
			t.Errorf("%+v: %v", entry, err)
		}
	}
}

func TestAddedSignaturesAreCovered(t *testing.T) {
	signatures := []string{"Lock: A;B", "Lock: \x1b[0m\n", "Lock: SET after GET", "Lock: SETNX", "Lock: HSET"}
	entry := impl.KnownDefect{Signatures: Add("", signatures...)}
	for _, s := range signatures {
		if !Covers(entry, cause.Defect{Signature: s}) {
			t.Errorf("%q does not cover %q", entry.Signatures, s)
		}
	}
	if n := len(Split(entry.Signatures)); n != 4 {
		t.Errorf("%q has %d signatures, want 4", entry.Signatures, n)
	}
}
