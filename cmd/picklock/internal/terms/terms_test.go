package terms

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/sample"
)

var (
	conditionTable = regexp.MustCompile(`(?m)^\| condition \| meaning .*\n.*\n((?:\|.*\n)+)`)
	link           = regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`)
)

func TestConditionsAreThoseOfTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/internals/cases.md")
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, table := range conditionTable.FindAllStringSubmatch(string(page), -1) {
		for row := range strings.Lines(link.ReplaceAllString(strings.ReplaceAll(table[1], "`", ""), "$1")) {
			cells := strings.Split(row, "|")
			text.WriteString(strings.TrimSpace(cells[1]) + "\tA condition of a seed: " + strings.TrimSpace(cells[2]) + ".\n")
		}
	}
	sample.Golden(t, "../conditions.tsv", []byte(text.String()))
}

func TestEveryTermHasAMeaning(t *testing.T) {
	for _, term := range All() {
		if term.Names[0] == "" || term.Meaning == "" || strings.HasSuffix(term.Meaning, ": .") {
			t.Errorf("%q has the meaning %q", term.Names, term.Meaning)
		}
	}
}
