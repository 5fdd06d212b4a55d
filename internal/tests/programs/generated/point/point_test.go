package point

import (
	"slices"
	"strings"
	"testing"
)

func mustParse(t *testing.T, text string) Point {
	t.Helper()
	p, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestParse(t *testing.T) {
	p := mustParse(t, "bug-plaindel.metrics.hash.handler")
	if p.String() != "handler.hash.metrics.bug-plaindel" || p.Twin().String() != "handler.hash.metrics" {
		t.Errorf("got %s with the twin %s", p, p.Twin())
	}
	for text, want := range map[string]string{
		"":                            `unknown word ""`,
		"job.hsah":                    `unknown word "hsah"`,
		"hash":                        "no subject",
		"job.hash.zset":               "hash and zset exclude each other",
		"job.longwork":                "longwork does not fit",
		"job.watchdog.bug-shortlease": "bug-shortlease need not be a bug",
		"job.bug-getdel.bug-plaindel": "not independent",

		"job.bug-getset.bug-getdel.bug-shortlease": "too many bugs",
		"job.python.zset":                          "zset is only written in Go",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

func TestSampleHasEveryWord(t *testing.T) {
	for language, size := range map[string]int{"": 600, "python": 200} {
		missing := slices.DeleteFunc(Words(), func(w string) bool {
			return slices.Contains(Languages(), w) || language != "" && !slices.Contains(portable, w)
		})
		for _, p := range Sample(1, size, language) {
			if !p.Valid() || !p.Twin().Valid() || len(p.Bugs()) != 1 || p.Language() != language {
				t.Fatalf("drew %s for the language %q", p, language)
			}
			missing = slices.DeleteFunc(missing, func(w string) bool { return p.Has(w) })
		}
		if len(missing) > 0 {
			t.Errorf("no point in the language %q has %v", language, missing)
		}
	}
}

func TestSampleDependsOnItsSeedAlone(t *testing.T) {
	equal := func(a, b []Point) bool {
		return slices.EqualFunc(a, b, func(p, q Point) bool { return p.String() == q.String() })
	}
	if first := Sample(1, 10, ""); !equal(first, Sample(1, 20, "")[:10]) || equal(first, Sample(2, 10, "")) {
		t.Errorf("the sample of seed 1 is %v", first)
	}
}

func TestReduce(t *testing.T) {
	p := mustParse(t, "handler.hash.poll.pieces.watchdog.longwork.once.metrics.cache.alert.peek.bug-plaindel")
	for want, needed := range map[string][]string{
		"handler.bug-plaindel":                   nil,
		"handler.hash.alert.bug-plaindel":        {"hash", "alert"},
		"handler.watchdog.longwork.bug-plaindel": {"longwork"}, // it is not valid without a renewal
	} {
		got := Reduce(p, func(q Point) bool {
			if !q.Valid() {
				t.Errorf("asked about %s", q)
			}
			return !slices.ContainsFunc(needed, func(w string) bool { return !q.Has(w) })
		})
		if got.String() != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
