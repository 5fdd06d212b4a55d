package checker

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestVerdictsPage compares the manual with the tables of properties and exemptions.
func TestVerdictsPage(t *testing.T) {
	const path = "../docs/reference/verdicts.md"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range Properties() {
		if !regexp.MustCompile("\\| `" + string(p) + "` \\| .* \\| " + regexp.QuoteMeta(Needs(p)) + " \\|").Match(page) {
			t.Errorf("%s has no row for %s that needs %q", path, p, Needs(p))
		}
	}
	var table strings.Builder
	table.WriteString("\n| name | limitation | holders | from | until |\n| --- | --- | --- | --- | --- |\n")
	for _, l := range Limitations() {
		fmt.Fprintf(&table, "| `%s` | %s | %s | %s | %s |\n", l.Name, l.Text, l.Holders, l.From, l.Until)
	}
	if flag.Lookup("rewrite").Value.String() == "true" {
		page = regexp.MustCompile(`(?s)(-rewrite -->\n).*(<!-- end)`).ReplaceAll(page, []byte("${1}"+table.String()+"\n$2"))
		if err := os.WriteFile(path, page, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if !strings.Contains(string(page), table.String()+"\n") {
		t.Errorf("the limitations in %s are outdated: run this test with -rewrite", path)
	}
}
