package faults

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestFormsListEveryKindOnceInOrder(t *testing.T) {
	for _, form := range forms {
		if form.kind.String() != form.title() {
			t.Errorf("%q is named %q, want %q", form.syntax, form.kind, form.title())
		}
	}
	if got := ClusterDown.String(); got != "clusterdown" {
		t.Errorf("ClusterDown has the row of %q: new rows go at the end", got)
	}
	if len(forms) != int(endOfKinds)-1 {
		t.Errorf("%d forms for %d kinds", len(forms), int(endOfKinds)-1)
	}
}

// title returns the words that tell the form from others, such as "clock step".
func (f form) title() string {
	var words []string
	for _, clause := range f.clauses {
		if clause.word != "" && clause.word != "of" && clause.word != "on" {
			words = append(words, clause.word)
		}
	}
	return strings.Join(words, " ")
}

// TestFormsPartAtWords checks what parser.fault relies on when it follows several forms at once.
func TestFormsPartAtWords(t *testing.T) {
	for i, a := range forms {
		for _, b := range forms[i+1:] {
			at := partAt(a, b)
			if at == len(a.clauses) || at == len(b.clauses) {
				t.Errorf("%q and %q: one is the beginning of the other", a.syntax, b.syntax)
				continue
			}
			if a.clauses[at].word == "" || b.clauses[at].word == "" {
				t.Errorf("%q and %q part at clause %d, which is not a word in both", a.syntax, b.syntax, at)
			}
			if a.clauses[at].word == b.clauses[at].word {
				t.Errorf("%q and %q part at the same word %q", a.syntax, b.syntax, a.clauses[at].word)
			}
		}
	}
}

// partAt returns the index of the first clause in which two forms differ.
func partAt(a, b form) int {
	i := 0
	for i < len(a.clauses) && i < len(b.clauses) && a.clauses[i].syntax == b.clauses[i].syntax {
		i++
	}
	return i
}

func TestFormsEndWithWhen(t *testing.T) {
	for _, form := range forms {
		last := form.clauses[len(form.clauses)-1].syntax
		if last != "WHEN" && last != "[WHEN]" {
			t.Errorf("%q ends with %q: a fault strikes at some moment", form.syntax, last)
		}
	}
}

// TestDocumentation checks that docs/reference/faults.md has the syntax of every form, word for word, with at least one
// example of that kind, and that all examples are in their canonical form.
func TestDocumentation(t *testing.T) {
	text, err := os.ReadFile(filepath.Join("..", "docs", "reference", "faults.md"))
	if err != nil {
		t.Fatal(err)
	}
	kinds := make(map[string]Kind)
	for _, form := range slices.Concat(forms, requestForms) {
		kinds[form.syntax] = form.kind
	}
	current, examples := "", make(map[string]int)
	for line := range strings.Lines(string(text)) {
		line = strings.TrimRight(line, "\n")
		example, isExample := strings.CutPrefix(line, "    ")
		if isExample && !strings.HasPrefix(example, "maybe") {
			examples[current]++
			checkExample(t, kinds[current], example)
		} else if syntax, _, found := strings.Cut(strings.TrimPrefix(line, "`"), "`"); found && kinds[syntax] != 0 {
			current = syntax
		} else if strings.HasPrefix(line, "#") {
			current = ""
		}
	}
	for syntax := range kinds {
		if examples[syntax] == 0 {
			t.Errorf("docs/reference/faults.md lacks the syntax or an example of %q", syntax)
		}
	}
}

func checkExample(t *testing.T, kind Kind, example string) {
	t.Helper()
	fault, err := Parse(example)
	if err != nil {
		t.Errorf("docs/reference/faults.md: %q: %v", example, err)
		return
	}
	if kind != 0 && fault.Kind != kind {
		t.Errorf("docs/reference/faults.md: %q is of kind %q, but stands under %q", example, fault.Kind, kind)
	}
	canonical := strings.TrimSuffix(fault.String(), " at start")
	if canonical != example {
		t.Errorf("docs/reference/faults.md: the example %q would be written as %q", example, canonical)
	}
}

// TestEqualSeesEveryField changes one field after the other, also those that are added later.
func TestEqualSeesEveryField(t *testing.T) {
	for i := range reflect.TypeFor[Fault]().NumField() {
		var a, b Fault
		field := reflect.ValueOf(&b).Elem().Field(i)
		switch field.Kind() {
		case reflect.Int, reflect.Int64:
			field.SetInt(1)
		case reflect.Bool:
			field.SetBool(true)
		case reflect.String:
			field.SetString("c1")
		case reflect.Struct:
			field.Field(0).SetString("c1")
		case reflect.Slice:
			field.Set(reflect.MakeSlice(field.Type(), 1, 1))
		default:
			t.Fatalf("teach this test to change a %v", field.Type())
		}
		name := reflect.TypeFor[Fault]().Field(i).Name
		if a.Equal(b) || b.Equal(a) {
			t.Errorf("Equal does not see %s", name)
		}
		if !b.Equal(b.clone()) {
			t.Errorf("a fault with %s is not equal to its copy", name)
		}
	}
}

func TestNamesOfConstants(t *testing.T) {
	for _, test := range []struct{ got, want string }{
		{Kind(0).String(), "Kind(0)"},
		{Kind(99).String(), "Kind(99)"},
		{Kind(99).Syntax(), ""},
		{Pause.String(), "pause"},
		{ClockStep.String(), "clock step"},
		{LoseReply.String(), "lose reply"},
		{DelayRequest.String(), "delay request"},
		{Trigger{Moment: 9}.String(), "Moment(9)"},
		{Fault{}.String(), "Kind(0)"},
	} {
		if test.got != test.want {
			t.Errorf("got %q, want %q", test.got, test.want)
		}
	}
}
