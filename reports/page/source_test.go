package page

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/reports/story"
)

func TestSnippet(t *testing.T) {
	name := filepath.Join(t.TempDir(), "lock.go")
	const text = "func f() {\n\ta\n\n\t\tb\n\tc\n"
	for _, saved := range []string{text, "\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n"), text[:len(text)-1]} {
		if err := os.WriteFile(name, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		for line, want := range map[int][]string{
			1: {"func f() {", "  a", "", "    b"}, 5: {"a", "", "  b", "c"}, 0: nil, 6: nil,
		} {
			got := snippet(story.Source{File: name, Line: line, Function: builtIn + "redislock.(*getset).Lock"})
			if !slices.Equal(got.Lines, want) {
				t.Errorf("%q, line %d: got %q, want %q", saved, line, got.Lines, want)
			}
		}
	}
	for _, function := range []string{"example.com/mine/impl/lock.Lock", "run", ""} {
		got := snippet(story.Source{File: name, Line: 4, Function: function})
		if got.First != 4 || !slices.Equal(got.Lines, []string{"b"}) {
			t.Errorf("a user's function %q gives %+v, want only the cited line", function, got)
		}
	}
	if got := snippet(story.Source{File: filepath.Join(name, "gone.go"), Line: 3}); got.Place != "gone.go:3" {
		t.Errorf("a missing file gives %+v", got)
	}
}

// Rows 2 and 5 are the request and its reply; see TestPageWeavesTraceAndHistory.
func TestStepMessages(t *testing.T) {
	run, entries := traced(t)
	const ms = time.Millisecond
	for _, step := range []story.Step{
		{Time: 2 * ms, Who: "c1", Event: 2},
		{Time: 2 * ms, Who: "c1", Machine: "c1", Server: "redis", Command: "SETNX job x", Sent: ms},
	} {
		got := New(run, nil, &story.Story{Steps: []story.Step{step}}, entries).Story
		if !slices.Equal(got.Messages, []int{2, 5}) || got.Steps[0].Event < 3 {
			t.Errorf("%+v: messages %v, event %d", step, got.Messages, got.Steps[0].Event)
		}
	}
}
