package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/tests/programs/mutation/less"
	"github.com/picklock-dev/picklock/scenarios"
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

// TestDeclaringLess is a sample of the soak in .ci/full: each correct lock with as little declared as possible.
func TestDeclaringLess(t *testing.T) {
	if _, err := generate("../forms", generated); err != nil {
		t.Fatal(err)
	}
	b := &bench{jobs: 1, timeout: time.Hour, seeds: scenarios.SeedsUpTo(1), sample: 8}
	err := b.open(t.Context(), "1s", true)
	t.Cleanup(func() { b.tests.Close() })
	if err != nil {
		t.Fatal(err)
	}
	locks, err := selected(b.unchanged(), []string{"without-" + less.Everything})
	if err != nil {
		t.Fatal(err)
	}
	for _, lock := range locks {
		result, err := b.test(t.Context(), lock)
		if err != nil || result.Seeds == 0 || len(result.Kills) > 0 || result.Unfinished > 0 {
			t.Errorf("%s: %v, %+v", lock.Form, err, result)
		}
	}
}
