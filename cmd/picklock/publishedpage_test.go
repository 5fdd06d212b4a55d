package main

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// TestPublishedLocksPage checks that each flaw of the page shows in its scenario, and that the repaired lock passes it.
func TestPublishedLocksPage(t *testing.T) {
	long.ForRelease(t)
	page := read(t, filepath.Join(docs, "guides", "published-locks.md"))
	for letter, lock := range map[string]string{"R": "redis/getset", "Z": "zk/fair"} {
		rows := regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| ("+letter+`\d+) \|`).FindAllStringSubmatch(page, -1)
		if rows == nil {
			t.Errorf("the page has no flaw of %s", lock)
		}
		for _, row := range rows {
			scenario, flaw, directory := row[1], row[2], t.TempDir()
			printed, code := run(t, directory, "hunt", scenario, "--impl", lock, "--find", flaw, "--no-shrink")
			if code != cli.ExitViolation {
				t.Errorf("the hunt for %s exits %d:\n%s", flaw, code, printed)
			}
			printed, code = run(t, directory, "run", scenario, "--impl", lock+"-repaired")
			if code != cli.ExitExpected {
				t.Errorf("the repaired lock exits %d in %s:\n%s", code, scenario, printed)
			}
		}
	}
}
