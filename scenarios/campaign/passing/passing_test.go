package passing

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func records(file string) Records {
	job := &Record{Implementation: "python/Job", Scenario: "job-steps", Edition: 1, File: file}
	for _, c := range []Case{
		{"winner: SET job before the work", "crash"},
		{"winner", "undisturbed"},
		{"winner: SET job before the work", "lost-reply"},
		{`pay/winner: GET "é#[{id}]\ after the work`, "rival-call as pay a,b]"},
	} {
		job.Add(c)
	}
	return Records{job}.With(Records{{Implementation: "TestLock/1", Scenario: "steps", Edition: 1, File: file}})
}

func TestReadFile(t *testing.T) {
	file := FileBeside(filepath.Join(t.TempDir(), "job.py"))
	if got, err := ReadFile(file); got != nil || err != nil {
		t.Fatalf("without a file: %v, %v", got, err)
	}
	want := records(file)
	text := want.String()
	read := func(text string) (Records, error) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return ReadFile(file)
	}
	for _, intact := range []string{
		text,
		"\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		strings.Replace(text, " [crash, lost-reply]", "\n        - lost-reply\n        - 'crash'", 1),
	} {
		if got, err := read(intact); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s\nis read as %v, %v", intact, got, err)
		}
	}
	for _, damaged := range []string{
		"",
		text[:len(text)-5],
		text[:strings.Index(text, "      winner")],
		text + text[strings.Index(text, "  - "):],
		strings.Replace(text, "crash", "crush", 1),
		strings.Replace(text, "edition: 1", "edition: 2", 1),
		strings.Replace(text, "python/Job", "python/Jb", 1),
		strings.Replace(text, "    checksum", "<<<<<<< HEAD\n    checksum", 1),
	} {
		if _, err := read(damaged); err == nil || !strings.HasPrefix(err.Error(), file+":") {
			t.Errorf("%s\ngives the error %v", damaged, err)
		}
	}
}
