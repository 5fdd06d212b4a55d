package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/reports/chart"
)

// TestFigurePages runs the console blocks of the pages about figures. An image whose title is a path must equal the
// file that the commands wrote there; -rewrite copies it.
func TestFigurePages(t *testing.T) {
	long.ForRelease(t)
	blocks := regexp.MustCompile("(?s)```console(\n.*?)\n```")
	images := regexp.MustCompile(`(?:\(|src=")\.\./(images/[\w-]+\.png)(?: |" title=)"(\S+)"`)
	for _, name := range []string{"tutorials/getset-race.md", "tutorials/contention.md", "reference/lockers.md"} {
		t.Run(name, func(t *testing.T) {
			page, folder := strings.ReplaceAll(read(t, filepath.Join(docs, name)), "\\\n", ""), t.TempDir()
			if !blocks.MatchString(page) || !images.MatchString(page) {
				t.Fatal("the page has no commands or no generated image")
			}
			writeShownFiles(t, page, folder)
			for _, block := range blocks.FindAllStringSubmatch(page, -1) {
				for _, example := range strings.Split(block[1], "\n$ ")[1:] {
					checkConsoleExample(t, folder, example)
				}
			}
			for _, image := range images.FindAllStringSubmatch(page, -1) {
				shown, drawn := filepath.Join(docs, image[1]), read(t, filepath.Join(folder, image[2]))
				if sample.Rewrite() {
					write(t, shown, drawn)
				} else if read(t, shown) != drawn {
					t.Errorf("%s is out of date; run this test with -rewrite", shown)
				}
			}
		})
	}
}

// writeShownFiles saves the blocks that begin with a file's name.
func writeShownFiles(t *testing.T, page, folder string) {
	t.Helper()
	blocks := regexp.MustCompile("(?s)```(yaml|go)\n((?:#|//) (\\S+)\n.*?)```")
	for _, file := range blocks.FindAllStringSubmatch(page, -1) {
		check(t, os.MkdirAll(filepath.Join(folder, filepath.Dir(file[3])), 0o777))
		write(t, filepath.Join(folder, file[3]), file[2])
		if file[1] == "go" {
			writeModule(t, folder)
		}
	}
}

// checkConsoleExample runs the first line and matches the others, in which "..." stands for any text.
func checkConsoleExample(t *testing.T, folder, example string) {
	t.Helper()
	command, shown, _ := strings.Cut(example, "\n")
	words := regexp.MustCompile(`'[^']*'|\S+`).FindAllString(command, -1)
	for i := range words {
		words[i] = strings.Trim(words[i], "'")
	}
	printed, code, want := "", cli.ExitExpected, cli.ExitExpected
	if words[0] == "cat" {
		printed = read(t, filepath.Join(folder, words[1]))
	} else {
		printed, code = run(t, folder, words[1:]...)
	}
	if words[1] == "hunt" && !strings.HasPrefix(shown, "complete ") || words[1] == "replay" {
		want = cli.ExitViolation
	}
	pattern := regexp.MustCompile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(shown), `\.\.\.`, ".*") + "\n?$")
	if code != want || !pattern.MatchString(printed) {
		t.Errorf("%s exits %d (want %d) and prints\n%s\nThe page shows\n%s", command, code, want, printed, shown)
	}
}

func TestPlotsPageNamesEveryKind(t *testing.T) {
	page := read(t, filepath.Join(docs, "reference", "plots.md"))
	for _, kind := range slices.Concat(chart.PlotKinds(), chart.SweepKinds()) {
		if !strings.Contains(page, "`"+kind+"`") {
			t.Errorf("docs/reference/plots.md does not describe the plot %s", kind)
		}
	}
}
