package cause_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

func TestNames(t *testing.T) {
	names := cause.Names()
	for i, name := range names {
		if !regexp.MustCompile(`^[a-z]+/[a-z-]+/[a-z-]+$`).MatchString(name) || slices.Contains(names[:i], name) ||
			!slices.Contains(cause.Classes(), cause.Class(strings.Split(name, "/")[0])) || !cause.HasCause(name) {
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
