package ci

import (
	"strings"
	"testing"
)

// weighed makes the problem of a late row the most severe one.
func weighed(c *Campaign) *Campaign {
	c.Rows[3].Problems[0].Weight = 9
	return c
}

func TestAnnotations(t *testing.T) {
	for _, test := range []struct {
		campaign *Campaign
		lines    int
		last     string
	}{
		{weighed(example()), 4, "::warning "},
		{weighed(hostile()), 4, "::warning "},
		{crowd(9), 6, "::notice title=picklock::and 13 more"},
		{&Campaign{}, 0, ""},
	} {
		lines := strings.Split(strings.TrimSuffix(string(written(t, "annotations.txt", test.campaign)), "\n"), "\n")
		if test.lines == 0 {
			lines = nil
		}
		if len(lines) != test.lines {
			t.Errorf("there are %d lines, want %d: %q", len(lines), test.lines, lines)
			continue
		}
		for i, line := range lines {
			properties, _, _ := strings.Cut(strings.TrimPrefix(line, "::"), "::")
			if strings.Count(properties, ",") > 2 || !strings.HasPrefix(line, "::") {
				t.Errorf("a text has got into the properties: %q", line)
			}
			if i == len(lines)-1 && !strings.HasPrefix(line, test.last) {
				t.Errorf("the last line is %q, want %q", line, test.last)
			}
		}
	}
	first, _, _ := strings.Cut(string(written(t, "annotations.txt", weighed(example()))), "\n")
	if !strings.Contains(first, "not-deterministic") {
		t.Errorf("the first annotation is not about the most severe problem: %s", first)
	}
}

func TestFingerprint(t *testing.T) {
	of := func(change func(*Row, *Problem)) string {
		row := example().Rows[1]
		change(&row, &row.Problems[0])
		return fingerprint(placed{row: &row, problem: &row.Problems[0]})
	}
	want := of(func(*Row, *Problem) {})
	same := of(func(r *Row, p *Problem) {
		p.Seeds, p.Text, p.Command, p.Plan, r.Ran, r.Hash, r.Line = "99", "in seed 99", "other", nil, 5, "0", 77
	})
	if same != want {
		t.Error("the fingerprint changes with the seed")
	}
	for name, change := range map[string]func(*Row, *Problem){
		"scenario":       func(r *Row, _ *Problem) { r.Scenario = "other" },
		"implementation": func(r *Row, _ *Problem) { r.Implementation = "other" },
		"property":       func(_ *Row, p *Problem) { p.Property = "release" },
		"kind":           func(_ *Row, p *Problem) { p.Kind = "not-found" },
		"border":         func(r *Row, _ *Problem) { r.Scenario, r.Implementation = "mineredis", "/mine" },
	} {
		if of(change) == want {
			t.Errorf("another %s has the same fingerprint", name)
		}
	}
}

func TestFileURI(t *testing.T) {
	for file, want := range map[string]string{
		"a/b.yaml": "a/b.yaml", "./a.yaml": "a.yaml", "/srv/a b.yaml": "a%20b.yaml", "../../x.yaml": "x.yaml",
		"a/../../x.yaml": "x.yaml", `C:\locks\x.yaml`: "x.yaml", "a:b.yaml": "a:b.yaml", "a#?.yaml": "a%23%3F.yaml",
	} {
		if got := fileURI(file); got != want {
			t.Errorf("fileURI(%q) = %q, want %q", file, got, want)
		}
	}
}

func TestLocationPrefersLockSource(t *testing.T) {
	c := example()
	c.Rows[1].Line = 12
	c.Rows[1].Problems[0].File, c.Rows[1].Problems[0].Line = "lock/lock.go", 45
	for format, wants := range map[string][]string{
		"annotations.txt": {"file=lock/lock.go,line=45::", "file=locks/mine.yaml,line=12::"},
		"picklock.sarif":  {`"uri": "lock/lock.go"`, `"startLine": 45`, `"startLine": 12`},
	} {
		for _, want := range wants {
			if !strings.Contains(string(written(t, format, c)), want) {
				t.Errorf("%s lacks %s", format, want)
			}
		}
	}
}
