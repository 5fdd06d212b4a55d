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

// TestJobTutorial follows docs/tutorials/job.md, and compares the counterexample with the one that it shows.
func TestJobTutorial(t *testing.T) {
	long.ForChange(t)
	needRedisPy(t)
	path := filepath.Join(docs, "tutorials", "job.md")
	page, folder := read(t, path), t.TempDir()
	blocks := map[string][]string{}
	for _, block := range regexp.MustCompile("(?s)```(\\w+)\n(.*?)```").FindAllStringSubmatch(page, -1) {
		blocks[block[1]] = append(blocks[block[1]], block[2])
	}
	step := func(billing, job, command string, want int) string {
		t.Helper()
		write(t, filepath.Join(folder, "billing.py"), billing)
		write(t, filepath.Join(folder, "job.py"), job)
		printed, code := run(t, folder, strings.Fields(command)[1:]...)
		if code != want {
			t.Fatalf("%s exits %d, want %d\n%s", command, code, want, printed)
		}
		return printed
	}

	billing, job, command, shown := blocks["python"][0], blocks["python"][1], blocks["sh"][2], blocks["text"][0]
	write(t, filepath.Join(folder, "billing.py"), billing)
	if printed, code := run(t, folder, strings.Fields(blocks["sh"][1])[1:]...); code != cli.ExitExpected {
		t.Fatalf("init exits %d\n%s", code, printed)
	}
	if draft := read(t, filepath.Join(folder, "job.py")); sample.Rewrite() {
		page, job = strings.Replace(page, job, draft, 1), draft
	} else if diff := cmp.Diff(job, draft); diff != "" {
		t.Errorf("the draft differs (-page +written); -rewrite takes it over:\n%s", diff)
	}
	printed := step(billing, job, command, cli.ExitViolation)
	found := regexp.MustCompile(`(?s)== 1\..*?\ncause: .*?\n\n`).FindString(printed)
	if found = strings.TrimSuffix(found, "\n"); sample.Rewrite() {
		write(t, path, strings.Replace(page, shown, found, 1))
	} else if diff := cmp.Diff(shown, found); diff != "" {
		t.Errorf("the counterexample differs (-page +printed); -rewrite takes it over:\n%s", diff)
	}
	if !strings.Contains(read(t, filepath.Join(docs, "..", "README.md")), blocks["sh"][1]) {
		t.Errorf("the README does not show the tutorial's %s", blocks["sh"][1])
	}
	if !strings.Contains(found, "the reply is lost") || !strings.Contains(found, "ran twice at once") {
		t.Errorf("the page and the README speak of a lost reply and an overlap, and the counterexample is:\n%s", found)
	}

	patched := func(source, diff string) string {
		version := func(others string) string {
			return regexp.MustCompile(`(?m)^(`+others+`.*\n|.)`).ReplaceAllString(diff, "")
		}
		return strings.Replace(source, version(`\+`), version("-"), 1)
	}
	fixed := patched(billing, blocks["diff"][0])
	step(fixed, job, command+" job-longest", cli.ExitUnknown)
	job = regexp.MustCompile(`.*picklock_draft.*\n`).ReplaceAllString(job, "")
	job = strings.Replace(job, "longest = None", "longest = 120", 1)
	job = strings.Replace(job, "every = None", "every = 86400", 1)
	printed = step(fixed, job, command+" job-steps --seeds 1 --shrink-budget 0s", cli.ExitViolation)
	if !strings.Contains(printed, "period/repeated/not-marked") {
		t.Errorf("a job without a mark gives:\n%s", printed)
	}
	fixed = patched(fixed, blocks["diff"][1])
	printed = step(fixed, job, command+" --seeds 1-2", cli.ExitExpected)
	if !strings.Contains(printed, "stubs store nothing") {
		t.Errorf("the pass of a draft does not name its stubs:\n%s", printed)
	}

	slow := strings.Replace(job, "longest = 120", "longest = 600", 1)
	printed = step(fixed, slow, command+" job-longest", cli.ExitViolation)
	if !strings.Contains(printed, "overlap/outlived/") {
		t.Errorf("work that outlasts the lease gives:\n%s", printed)
	}
}
