package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

// TestHelpFits keeps the help readable: that of the program on a terminal of 24 lines, all of it in 80 columns. The
// lists of check are wider.
func TestHelpFits(t *testing.T) {
	for _, cmd := range append(newRoot(streams{}).Commands(), newRoot(streams{})) {
		var text strings.Builder
		cmd.SetOut(&text)
		if err := cmd.Help(); err != nil {
			t.Fatal(err)
		}
		if lines := strings.Count(text.String(), "\n"); !cmd.HasParent() && lines > 23 {
			t.Errorf("the help has %d lines, and a prompt follows", lines)
		}
		for line := range strings.Lines(text.String()) {
			if n := utf8.RuneCountInString(line) - 1; n > cli.HelpWidth && cmd.Name() != "check" {
				t.Errorf("%s: %d columns: %s", cmd.Name(), n, line)
			}
		}
	}
}

// A boolean flag is listed without a value. A word after it stays an argument, so a mistake is refused.
func TestBooleanFlags(t *testing.T) {
	var help strings.Builder
	execute(t.Context(), []string{"compare", "--help"}, streams{out: &help, err: &help})
	for _, want := range []string{"-h, --help  ", "--plots  ", "--plots=false"} {
		if !strings.Contains(help.String(), want) {
			t.Errorf("the help of compare lacks %q:\n%s", want, &help)
		}
	}
	t.Chdir(t.TempDir())
	for _, line := range []string{"compare --plots false", "run --twice false", "run dead-record --oversleep false"} {
		var printed strings.Builder
		code := execute(t.Context(), strings.Fields(line), streams{out: &printed, err: &printed})
		if code != cli.ExitUsage {
			t.Errorf("%s: got exit code %d, want %d:\n%s", line, code, cli.ExitUsage, &printed)
		}
	}
}

// givenCommands finds the commands of picklock in a document: on a line of their own and within a sentence.
var givenCommands = regexp.MustCompile("(?m)^ {4}picklock ([a-z].*)$|`picklock ([a-z][^`]*)`")

// TestGivenCommands parses each command that a document or an example of the help gives.
func TestGivenCommands(t *testing.T) {
	files := []string{filepath.Join(docs, "..", "README.md"), filepath.Join(docs, "..", "ARCHITECTURE.md"), "doc.go"}
	files = append(files, filepath.Join(docs, "..", "CONTRIBUTING.md"))
	pages, err := filepath.Glob(filepath.Join(docs, "*", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("there are no pages in %s: %v", docs, err)
	}
	texts := map[string]string{}
	for _, name := range append(files, pages...) {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		texts[name] = strings.ReplaceAll(string(text), "//\t", "    ")
	}
	for _, cmd := range append(newRoot(streams{}).Commands(), newRoot(streams{})) {
		texts["the help of "+cmd.Name()] = "  " + strings.ReplaceAll(cmd.Example, "\n", "\n  ")
	}
	given := 0
	for name, text := range texts {
		for _, match := range givenCommands.FindAllStringSubmatch(strings.ReplaceAll(text, "\\\n", " "), -1) {
			line, _, _ := strings.Cut(match[1]+match[2], "   ") // what it does stands beside it
			given++
			if err := parseCommand(line); err != nil {
				t.Errorf("%s: picklock %s: %v", name, line, err)
			}
		}
	}
	if given < 50 {
		t.Errorf("only %d commands are found", given)
	}
}

// parseCommand reports a command line that the program would refuse for its command or its flags.
func parseCommand(line string) error {
	root := newRoot(streams{})
	cmd, rest, err := root.Find(exampleWords(line))
	if err == nil && cmd == root {
		return cli.UnknownCommand(root, line)
	}
	if err != nil {
		return err
	}
	return cmd.ParseFlags(rest)
}

// exampleWords parts a command line of the help, which quotes with ' and " and escapes nothing.
func exampleWords(line string) []string {
	var words []string
	quote := rune(0)
	inWord := false
	for _, r := range line {
		switch {
		case quote == 0 && (r == '\'' || r == '"'):
			quote = r
		case r == quote:
			quote = 0
			continue
		case quote == 0 && r == ' ':
			inWord = false
			continue
		default:
			if !inWord {
				words, inWord = append(words, ""), true
			}
			words[len(words)-1] += string(r)
		}
	}
	return words
}
