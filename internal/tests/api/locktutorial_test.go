package api_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

const gatePage = "../../../docs/tutorials/lock.md"

// block finds the fenced blocks of a page, each with the file that the text before it names, if it does.
var block = regexp.MustCompile("(?ms)(?:`([a-z_/]+\\.go)`[^`]*)?^```([a-z]+)\n(.*?)^```$")

// TestLockTutorial follows the tutorial word by word, in a module of its own.
func TestLockTutorial(t *testing.T) {
	long.ForRelease(t)
	text, err := os.ReadFile(gatePage)
	if err != nil {
		t.Fatal(err)
	}
	hostClone(t)
	dir, failed := t.TempDir(), 0
	cwd := dir
	for _, found := range block.FindAllStringSubmatch(string(text), -1) {
		file, language, content := found[1], found[2], found[3]
		switch language {
		case "go":
			if err := os.WriteFile(filepath.Join(dir, file), []byte(content), 0o644); err != nil {
				t.Fatal(err)
			}
		case "diff":
			if out, err := run(t, dir, content, "git", "apply", "-p0", "-"); err != nil {
				t.Fatalf("the diff does not apply: %v\n%s", err, out)
			}
		case "sh":
			for line := range strings.Lines(strings.ReplaceAll(content, "\\\n", "")) {
				command, comment, _ := strings.Cut(strings.TrimSpace(line), "  # ")
				out, err := run(t, cwd, "", "sh", "-c", command)
				if _, below, changes := strings.Cut(command, "&& cd "); changes {
					cwd = filepath.Join(cwd, below)
				}
				t.Logf("%s\n%s", command, out)
				if breaks := comment == "exits 1"; breaks != (err != nil) {
					t.Fatalf("%s: %v, and the page says %q\n%s", command, err, comment, out)
				} else if breaks {
					failed++
					checkShownFailure(t, out)
					checkFailure(t, string(text), out)
					if !bothBugs.MatchString(out) {
						t.Errorf("%s does not tell what is wrong with the lock:\n%s", command, out)
					}
				}
			}
		}
	}
	if failed != 1 {
		t.Errorf("the broken lock failed %d times", failed)
	}
	if test, err := os.ReadFile(filepath.Join(cwd, "mylock_test.go")); err != nil || pastedEntry.Match(test) {
		t.Errorf("the final test must accept no defect (%v):\n%s", err, test)
	}
	if module, _ := os.ReadFile(filepath.Join(dir, "go.mod")); !strings.Contains(string(module), "go-redis/v9 v9.7.3") {
		t.Errorf("the application's client has another version:\n%s", module)
	}
}

// gitConfig leads the page's host to a directory, and keeps git off the network.
const gitConfig = `[url %q]
insteadOf = https://git.example.com/team/
[protocol]
allow = never
[protocol "file"]
allow = always
[user]
name = test
email = test@example.com
`

// hostClone makes the page's git URL lead to a bare repository with the work tree, uncommitted changes included. Equal
// sources give an equal commit, so Go's caches do not grow with each run.
func hostClone(t *testing.T) {
	host := t.TempDir()
	config := filepath.Join(host, "config")
	settings := fmt.Sprintf(gitConfig, "file://"+filepath.ToSlash(host)+"/")
	if err := os.WriteFile(config, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GIT_CONFIG_GLOBAL", config)
	t.Setenv("GOPRIVATE", "git.example.com/team")
	t.Setenv("GIT_AUTHOR_DATE", "2026-01-01T00:00:00Z")
	t.Setenv("GIT_COMMITTER_DATE", "2026-01-01T00:00:00Z")
	const publish = `git init --quiet --bare --initial-branch=main "$1"
export GIT_DIR="$1" GIT_WORK_TREE=.
git add --all
git commit --quiet --message=picklock`
	out, err := run(t, "../../..", "", "sh", "-ec", publish, "sh", filepath.Join(host, "picklock.git"))
	if err != nil {
		t.Fatalf("making the clone: %v\n%s", err, out)
	}
}

var (
	bothBugs       = regexp.MustCompile(`(?s)2 defects .*1\. overlap/deleted/release .*2\. stuck/leaked/no-ttl `)
	shownFailure   = regexp.MustCompile("(?s)\n\\$ go test\n(.*?)```")
	printedFailure = regexp.MustCompile(`(?s)(== 1\..*?run it again: [^\n]*\n).*?(\d+ defects in .*?next: [^\n]*\n)`)
)

var (
	pastedEntry = regexp.MustCompile(`\{Name: .* Reason: `)
	lateStep    = regexp.MustCompile(`(?m)^ +16\. .*`)
)

// checkFailure checks what the page says about the failure: its entries were printed, and it takes a few steps.
func checkFailure(t *testing.T, page, out string) {
	entries := pastedEntry.FindAllString(page, -1)
	if entries == nil || slices.ContainsFunc(entries, func(entry string) bool { return !strings.Contains(out, entry) }) {
		t.Errorf("the page's entries %q are not among those printed:\n%s", entries, out)
	}
	if step := lateStep.FindString(out); step != "" {
		t.Errorf("a counterexample has more than 15 steps: %s", step)
	}
}

// checkShownFailure compares the failure that the page shows with the printed one: its first defect, and the list.
func checkShownFailure(t *testing.T, out string) {
	text, err := os.ReadFile(gatePage)
	at, found := shownFailure.FindSubmatchIndex(text), printedFailure.FindStringSubmatch(out)
	if at == nil || found == nil {
		t.Fatalf("the page shows no failure, or none was printed: %v\n%s", err, out)
	}
	printed := strings.ReplaceAll(found[1]+"\n...\n\n"+found[2], "\n        ", "\n")
	if sample.Rewrite() {
		if err := os.WriteFile(gatePage, slices.Concat(text[:at[2]], []byte(printed), text[at[3]:]), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if printed != string(text[at[2]:at[3]]) {
		t.Errorf("the page's failure differs from this; -rewrite updates it:\n%s", printed)
	}
}

// run runs a command of the page.
func run(t *testing.T, dir, input string, words ...string) (string, error) {
	t.Helper()
	c := exec.CommandContext(t.Context(), words[0], words[1:]...)
	c.Dir, c.Stdin = dir, strings.NewReader(input)
	c.Env = append(os.Environ(), "GOFLAGS=-mod=mod", "GOWORK=off")
	out, err := c.CombinedOutput()
	return string(out), err
}
