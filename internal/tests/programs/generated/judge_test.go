package generated

import (
	"slices"
	"testing"

	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
)

func TestJudge(t *testing.T) {
	lock := []string{"lock:billing"}
	pass := Result{Verdict: Pass, LockKeys: lock}
	fail := func(d Defect) Result { return Result{Verdict: Fail, LockKeys: lock, Defects: []Defect{d}} }
	const deleted = "overlap/deleted/release"
	var score Score
	for _, c := range []struct {
		point       string
		got, others Result
		want        string
	}{
		{"job", pass, pass, ""},
		{"job", fail(Defect{Name: deleted}), pass, "false-alarm=" + deleted},
		{"job", Result{Verdict: Unknown, Doubt: "untested", LockKeys: lock}, pass, "unknown=untested"},
		{"job.nested", pass, pass, "missing-key=ledger"},
		{"job.zknode", Result{Verdict: Pass}, pass, "missing-key=billing"},
		{"lock.zknode", Result{Verdict: Pass}, pass, ""},
		{"job.info", Result{Verdict: Pass, LockKeys: []string{"lock:billing:holder"}}, pass, "missing-key=billing wrong-key=holder"},
		{"handler.once.receipt", Result{Verdict: Pass, LockKeys: append(lock, "done:1")}, pass, "wrong-key=done"},
		{"handler.once.receipt.mark", Result{Verdict: Pass, LockKeys: append(lock, "done:1")}, pass, ""},
		{"job.node", pass, Result{Verdict: Fail}, "differs=keys differs=verdict"},

		{"job.bug-plaindel", fail(Defect{Name: deleted, Files: []string{"redis.go"}, Keys: lock}), pass, ""},
		{"job.bug-plaindel", pass, pass, "miss"},
		{"job.bug-plaindel", fail(Defect{Name: deleted}), Result{Verdict: Unknown}, "twin-fails"},
		{"job.bug-nottl", fail(Defect{Name: deleted}), pass, "wrong-name=" + deleted},
		{"job.cache.bug-plaindel", fail(Defect{Name: deleted, Keys: []string{"cache:rates"}}), pass, "wrong-blame=cache"},
		{"job.log.bug-plaindel", fail(Defect{Name: deleted, Files: []string{"/x/surroundings.go"}}), pass, "wrong-blame=code"},
	} {
		p := parse(t, c.point)
		mistakes := Judge(p, func(q point.Point) Result {
			if q.String() == c.point {
				return c.got
			}
			return c.others
		})
		if score.Add(p, mistakes); mistakes.String() != c.want {
			t.Errorf("%s: got %q, want %q", p, mistakes, c.want)
		}
	}
	want := Score{
		Correct: 10, Broken: 6, FalseAlarms: 1, Misses: 1, Unknown: 1, WrongKeys: 2, MissingKeys: 3,
		Found: 4, Fitting: 1, Differing: 1,
	}
	if score != want {
		t.Errorf("the score is %#v, want %#v", score, want)
	}
}

func TestFixedSampleHasEveryWord(t *testing.T) {
	missing := point.Words()
	for _, file := range []string{"testdata/quick.txt", "testdata/full.txt"} {
		for text := range readList(t, file) {
			p := parse(t, text)
			missing = slices.DeleteFunc(missing, func(w string) bool { return p.Has(w) })
		}
	}
	if len(missing) > 0 {
		t.Errorf("add points with %v to testdata/full.txt", missing)
	}
}
