package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// TestHandlerTutorial follows docs/tutorials/handler.md, and compares the headline and the steps of its first
// counterexample with those that it shows.
func TestHandlerTutorial(t *testing.T) {
	long.ForRelease(t)
	needRedisPy(t)
	path, folder := filepath.Join(docs, "tutorials", "handler.md"), t.TempDir()
	blocks := map[string][]string{}
	for _, block := range regexp.MustCompile("(?s)```(\\w+)\n(.*?)```").FindAllStringSubmatch(read(t, path), -1) {
		blocks[block[1]] = append(blocks[block[1]], block[2])
	}
	shop, job := blocks["python"][0], blocks["python"][1]
	step := func(want int) string {
		t.Helper()
		write(t, filepath.Join(folder, "shop.py"), shop)
		write(t, filepath.Join(folder, "job.py"), job)
		printed, code := run(t, folder, strings.Fields(blocks["sh"][0])[1:]...)
		if code != want {
			t.Fatalf("the command exits %d, want %d\n%s", code, want, printed)
		}
		return printed
	}
	fails := func(defect, shown string) {
		t.Helper()
		printed := step(cli.ExitViolation)
		found := regexp.MustCompile(`(?s)(== 1\. ` + defect + `.*?\n\n.*?\n\n.*?\n)\n`).FindStringSubmatch(printed)
		if found == nil {
			t.Fatalf("the first defect is not %s:\n%s", defect, printed)
		}
		if sample.Rewrite() {
			write(t, path, strings.Replace(read(t, path), "```text\n"+shown, "```text\n"+found[1], 1))
		} else if diff := cmp.Diff(shown, found[1]); diff != "" {
			t.Errorf("the counterexample differs (-page +printed); -rewrite takes it over:\n%s", diff)
		}
	}

	fails("data/stale/unlocked-read", blocks["text"][0])
	shop = applyHunk(shop, blocks["diff"][0])
	if printed := step(cli.ExitExpected); !strings.Contains(printed, "a fault excused it") {
		t.Errorf("the pass does not mention the excused runs:\n%s", printed)
	}
	job = applyHunk(job, blocks["diff"][1])
	if printed := step(cli.ExitViolation); !strings.Contains(printed, "== 1. data/stale/lost-lock") {
		t.Errorf("the fenced job does not fail with data/stale/lost-lock:\n%s", printed)
	}
	shop = applyHunk(shop, blocks["diff"][2])
	if printed := step(cli.ExitExpected); !strings.Contains(printed, "concurrent, 1 call, invariant, fenced") {
		t.Errorf("the pass does not list the declarations:\n%s", printed)
	}
}

func applyHunk(text, hunk string) string {
	without := func(sign string) string {
		return regexp.MustCompile(`(?m)^(?:[`+sign+`].*\n|.)`).ReplaceAllString(hunk, "")
	}
	return strings.Replace(text, without("+"), without("-"), 1)
}
