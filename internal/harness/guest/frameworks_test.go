package guest

import (
	"path/filepath"
	"regexp"
	"testing"
)

func TestPythonFrameworkIsLikeNew(t *testing.T) {
	root := unpack(t, "frameworks.txtar")
	t.Setenv("PYTHONPATH", filepath.Join(root, "site-packages"))
	imports := regexp.MustCompile(`imports: \d+`)
	launch := prepare(t, File{Path: filepath.Join(root, "job.py")})
	play := func(s subject) (seen, imported string) {
		text := playJob(t, s.Locks[0], "run 1ms", "")
		return imports.Split(text, 2)[0], imports.FindString(text)
	}
	want, _ := play(start(t, launch.withFrameworks("record")))
	reusing := start(t, launch.withFrameworks("reuse"))
	for range 3 {
		// One import finds the modules that can be reused, and each of the two machines has a copy.
		if got, imported := play(reusing); got != want || imported != "imports: 3" {
			t.Errorf("got %s%s, want %s", got, imported, want)
		}
	}
}

func TestFrameworksAreReusedOnlyWithTheSameSample(t *testing.T) {
	for _, c := range []struct {
		recorded, reused Sample
		want             bool
	}{
		{Sample{"job": 1}, Sample{"job": 1}, true},
		{Sample{"job": 1}, Sample{"job": 2}, false},
		{nil, nil, false},
	} {
		got := Launch{}.WithLoadedFrameworks([]string{"/site-packages/flask/__init__.py"}, func(l Launch) Sample {
			return map[bool]Sample{false: c.recorded, true: c.reused}[l.reusesFrameworks()]
		})
		if got.reusesFrameworks() != c.want {
			t.Errorf("%+v: got %q", c, got.Env)
		}
	}
}
