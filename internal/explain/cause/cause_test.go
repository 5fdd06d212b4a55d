package cause_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/dev/sample"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

func TestNames(t *testing.T) {
	names := cause.Names()
	for i, name := range names {
		if !regexp.MustCompile(`^[a-z]+/[a-z-]+/[a-z-]+$`).MatchString(name) || slices.Contains(names[:i], name) ||
			!slices.Contains(cause.Classes(), strings.Split(name, "/")[0]) || !cause.HasCause(name) {
			t.Errorf("%s is malformed or there twice", name)
		}
	}
	for _, name := range []string{"", "overlap", "overlap/deleted/releas", "stuck/unknown/", "typo/unknown/stuck"} {
		if cause.Known(name) {
			t.Errorf("%q is known", name)
		}
	}
	for kind, want := range map[string]string{
		lockcode.Spin: "code/spin-loop/no-wait", cause.Leak: "code/leaked/goroutines", "": "code/failed/process",
	} {
		if got := cause.OfCrash(kind).Name; got != want {
			t.Errorf("a crash of the kind %q is %s, want %s", kind, got, want)
		}
	}
}

// TestManualListsTheNames keeps docs/reference/causes.md equal to the table.
func TestManualListsTheNames(t *testing.T) {
	const path = "../../../docs/reference/causes.md"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	table := "\n| Name | Defect |\n| --- | --- |\n"
	for _, k := range cause.Table() {
		also := ""
		if k.Also != "" {
			also = " (also `" + k.Also + "/`)"
		}
		table += fmt.Sprintf("| `%s`%s | %s |\n", k.Name, also, k.About)
	}
	want := regexp.MustCompile(`(?s)(-rewrite -->\n).*(<!-- end)`).ReplaceAll(page, []byte("${1}"+table+"\n$2"))
	if sample.Rewrite() {
		err = os.WriteFile(path, want, 0o644)
	} else if string(want) != string(page) || !strings.Contains(string(page), table) {
		t.Errorf("%s is outdated: run this test with -rewrite", path)
	}
	if err != nil {
		t.Fatal(err)
	}
}
