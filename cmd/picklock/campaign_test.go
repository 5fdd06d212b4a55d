package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// docs holds the pages.
var docs = filepath.Join("..", "..", "docs")

// blocks are the fenced blocks of a page, with their languages.
var blocks = regexp.MustCompile("(?ms)^```([a-z]+)\n(.*?)^```$")

// TestCampaignPage runs the commands of the page about CI, one after another in one directory.
func TestCampaignPage(t *testing.T) {
	long.ForChange(t)
	text, err := os.ReadFile(filepath.Join(docs, "guides", "ci.md"))
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	commands := 0
	for _, block := range blocks.FindAllStringSubmatch(string(text), -1) {
		if block[1] == "yaml" {
			checkIsInWorkflow(t, block[2])
			continue
		}
		for line := range strings.Lines(block[2]) {
			command, comment, _ := strings.Cut(strings.TrimSpace(line), "#")
			words := strings.Fields(command)
			if words[0] != "picklock" {
				t.Fatalf("the page has a command that is none of picklock's: %q", command)
			}
			want := 0
			if code, is := strings.CutPrefix(comment, " exits "); is {
				if want, err = strconv.Atoi(code); err != nil {
					t.Fatal(err)
				}
			}
			commands++
			process := exec.CommandContext(t.Context(), program)
			process.Args, process.Dir = words, dir
			out, _ := process.CombinedOutput() // its code tells
			if code := process.ProcessState.ExitCode(); code != want {
				t.Fatalf("%q exits with %d, and the page says %d:\n%s", command, code, want, out)
			}
		}
	}
	if commands < 6 {
		t.Errorf("the page has %d commands", commands)
	}
	for _, name := range []string{"junit.xml", "result.json", "picklock.sarif", "known.yaml"} {
		if info, err := os.Stat(filepath.Join(dir, name)); err != nil || info.Size() == 0 {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func checkIsInWorkflow(t *testing.T, excerpt string) {
	t.Helper()
	workflow := read(t, filepath.Join(docs, "picklock.yml"))
	for line := range strings.Lines(excerpt) {
		if !strings.Contains(workflow, line) {
			t.Errorf("the page shows a line that the workflow does not have: %s", line)
		}
	}
}
