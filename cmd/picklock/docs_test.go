package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// readmeExample finds the command of the README's example in the tutorial, and what that shows as its output.
var readmeExample = regexp.MustCompile("(?s)\n\\$ picklock (hunt [^\n]*)\n(.*?\n)\\$ ")

// TestReadme runs the README's example, which finds a violation, and compares what it prints and draws with what the
// tutorial and the README show.
func TestReadme(t *testing.T) {
	tutorial := filepath.Join(docs, "tutorials", "getset-race.md")
	picture := filepath.Join(docs, "images", "dead-record.png")
	text, shown := read(t, tutorial), read(t, picture)
	at := readmeExample.FindStringSubmatchIndex(text)
	if at == nil || !strings.Contains(read(t, filepath.Join(docs, "..", "README.md")), text[at[2]:at[3]]) {
		t.Fatal("the README and the tutorial have no example in common")
	}
	folder := t.TempDir()
	printed, code := run(t, folder, strings.Fields(text[at[2]:at[3]])...)
	if code != cli.ExitViolation {
		t.Fatalf("the README's example exits %d, want %d\n%s", code, cli.ExitViolation, printed)
	}
	plots, err := filepath.Glob(filepath.Join(folder, "picklock-out", "*", "*", "*", "shrunk", "plots", "holders.png"))
	if err != nil || len(plots) != 1 {
		t.Fatalf("the example leaves %d plots of holders, want 1 (error: %v)", len(plots), err)
	}
	drawn := read(t, plots[0])
	if sample.Rewrite() {
		write(t, tutorial, text[:at[4]]+printed+text[at[5]:])
		write(t, picture, drawn)
		return
	}
	if diff := cmp.Diff(text[at[4]:at[5]], printed); diff != "" {
		t.Errorf("the example prints something else (-tutorial +printed); -rewrite takes it over:\n%s", diff)
	}
	if shown != drawn {
		t.Errorf("the example draws something else than %s; -rewrite takes it over", picture)
	}
}

// TestShownScenario runs the scenario that the page about scenario files shows: what it says must come out.
func TestShownScenario(t *testing.T) {
	_, after, _ := strings.Cut(read(t, filepath.Join(docs, "reference", "scenarios.md")), "```yaml\n")
	scenario, _, found := strings.Cut(after, "```\n")
	if !found {
		t.Fatal("the page shows no scenario")
	}
	folder := t.TempDir()
	write(t, filepath.Join(folder, "scenario.yaml"), scenario)
	if printed, code := run(t, folder, "run", "scenario.yaml"); code != cli.ExitExpected {
		t.Errorf("the scenario exits %d, want %d\n%s", code, cli.ExitExpected, printed)
	}
}

// run runs the command in a folder and returns what it prints.
func run(t *testing.T, folder string, args ...string) (printed string, code int) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	command := exec.Command(program)
	command.Args, command.Dir, command.Stderr = append([]string{"picklock"}, args...), folder, t.Output()
	out, err := command.Output()
	if exit := (*exec.ExitError)(nil); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return string(out), command.ProcessState.ExitCode()
}

// TestScenarioKeys looks on the page about scenario files for each key that one can have.
func TestScenarioKeys(t *testing.T) {
	page, keys := read(t, filepath.Join(docs, "reference", "scenarios.md")), 0
	source := read(t, filepath.Join(docs, "..", "scenarios", "file.go"))
	for _, key := range regexp.MustCompile(`(?m)^\t(?:\w+\(|\{)"(\w+)",`).FindAllStringSubmatch(source, -1) {
		keys++
		if !strings.Contains(page, "`"+key[1]+"`") {
			t.Errorf("docs/reference/scenarios.md does not name the key `%s`", key[1])
		}
	}
	if keys < 20 {
		t.Errorf("only %d keys were found in scenarios/file.go", keys)
	}
}

var (
	markdownCode    = regexp.MustCompile("(?ms)^```.*?^```|^    [^\n]*")
	markdownLink    = regexp.MustCompile(`\]\(([^()\s#]*)(?:#([^()\s]+))?(?: "[^"]*")?\)`)
	markdownHeading = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInAnchors    = regexp.MustCompile(`[^\p{L}\p{N}\-_]`)
)

// TestLinks follows the links of each page to files and headings of the tree.
func TestLinks(t *testing.T) {
	for _, page := range files(t, "*.md") {
		text := regexp.MustCompile("`[^`\n]*`").ReplaceAllString(markdownCode.ReplaceAllString(read(t, page), ""), "")
		for _, link := range markdownLink.FindAllStringSubmatch(text, -1) {
			target, anchor := page, link[2]
			if strings.Contains(link[1], "://") {
				continue
			}
			if link[1] != "" {
				target = filepath.Join(filepath.Dir(page), link[1])
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %v", page, err)
			} else if anchor != "" && filepath.Ext(target) == ".md" && !slices.Contains(anchors(read(t, target)), anchor) {
				t.Errorf("%s: there is no heading #%s in %s", page, anchor, target)
			}
		}
	}
}

// TestNamedPages checks that the pages which messages and comments name exist, with their anchors.
func TestNamedPages(t *testing.T) {
	named := regexp.MustCompile(`docs/([\w/-]+\.md)(?:#([\w-]+))?`)
	for _, pattern := range []string{"*.go", "*.py", "*js", "*.ts", "*.java", "*.y*ml", ".ci/*"} {
		for _, file := range files(t, pattern) {
			if strings.Contains(file, "testdata") { // earlier releases had other pages
				continue
			}
			for _, name := range named.FindAllStringSubmatch(read(t, file), -1) {
				page, err := os.ReadFile(filepath.Join(docs, name[1]))
				if err != nil || name[2] != "" && !slices.Contains(anchors(string(page)), name[2]) {
					t.Errorf("%s names %s, which does not exist", file, name[0])
				}
			}
		}
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	index := read(t, filepath.Join(docs, "README.md"))
	for _, page := range files(t, "docs/*/*.md") {
		if link := filepath.ToSlash(page[len(docs)+1:]); !strings.Contains(index, "]("+link+")") {
			t.Errorf("docs/README.md has no link to %s", link)
		}
	}
}

// anchors lists the headings of a page in the form that links have.
func anchors(page string) []string {
	var all []string
	for _, heading := range markdownHeading.FindAllStringSubmatch(markdownCode.ReplaceAllString(page, ""), -1) {
		words := strings.ReplaceAll(strings.ToLower(heading[1]), " ", "-")
		all = append(all, notInAnchors.ReplaceAllString(words, ""))
	}
	return all
}

// files lists the files of the tree that match a pattern of git, new ones too.
func files(t *testing.T, pattern string) []string {
	t.Helper()
	list := exec.Command("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", pattern)
	list.Dir = filepath.Join("..", "..")
	if _, err := os.Stat(filepath.Join(list.Dir, ".git")); err != nil || list.Err != nil {
		long.Missing(t, "only git knows which files belong to the tree: %v", errors.Join(err, list.Err))
	}
	out, err := list.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("git lists no %s: %v", pattern, err)
	}
	var names []string
	for name := range strings.SplitSeq(strings.TrimSuffix(string(out), "\x00"), "\x00") {
		name = filepath.Join(list.Dir, name)
		if _, err := os.Stat(name); err == nil { // what is deleted and not committed is listed as well
			names = append(names, name)
		}
	}
	return names
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}
