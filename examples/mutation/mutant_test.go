package main

import (
	"fmt"
	"strings"
	"testing"
)

const sample = "package p\n\nvar script = redis.NewScript(`\nredis.call('DEL', KEYS[1])\nreturn 0`)\n" + `
func f() error {
	if lacks(x) && a {
		unreachable()
	}
	if a || n < 2 {
		stop()
	}
	return err
}
`

func TestMutantsKeepTheirLines(t *testing.T) {
	s, err := parseSource("p.go", sample)
	if err != nil {
		t.Fatal(err)
	}
	s.mutate(subject{})
	var got strings.Builder
	for _, m := range s.mutants {
		fmt.Fprintf(&got, "%s:%d %s => %s;\n", m.Function, m.Line, m.Original, m.Changed)
	}
	want := `script:4 redis.call('DEL', KEYS[1]) => ;
script:5 return 0 => return 1;
f:11 a => false;
f:11 n < 2 => false;
f:11 n < 2 => n <= 2;
f:12 stop() => ;
f:14 err => error(nil);
`
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
	schema := string(s.schema())
	if _, err := parseSource("p.go", schema); err != nil || strings.Count(schema, "\n") != strings.Count(sample, "\n") {
		t.Errorf("the schema must be Go with the original's lines: %v\n%s", err, schema)
	}
}

func TestEverySubjectHasMutants(t *testing.T) {
	mutants, err := generate("../forms", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, m := range mutants {
		if seen[m.ID] {
			t.Errorf("two mutants have the ID %s", m.ID)
		}
		seen[m.ID], seen[m.File], seen[m.File+m.Function] = true, true, true
	}
	for _, of := range subjects {
		for _, name := range append(strings.Fields(of.only), "") {
			if !seen[of.file+name] {
				t.Errorf("no mutant in %s %s", of.file, name)
			}
		}
	}
}
