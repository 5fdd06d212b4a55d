package story

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/dev/sample"
)

// stories tells the first violation of each kind.
func storiesOf(x *sample.Example) []Story {
	var stories []Story
	told := map[string]bool{}
	for _, verdict := range x.Verdicts {
		for _, v := range verdict.Violations {
			if !told[v.Kind] {
				told[v.Kind] = true
				stories = append(stories, Tell(checker.NewTimeline(x.History), verdict.Property, v, x.Finding(verdict.Property, v)))
			}
		}
	}
	return stories
}

func TestStories(t *testing.T) {
	for _, x := range sample.All(t) {
		t.Run(x.Name, func(t *testing.T) {
			var b bytes.Buffer
			for i, story := range storiesOf(&x) {
				if i > 0 {
					b.WriteString("\n" + strings.Repeat("=", 40) + "\n\n")
				}
				b.WriteString(story.String())
			}
			sample.Golden(t, filepath.Join("stories", x.Name+".txt"), b.Bytes())
		})
	}
}

// TestStoriesAreComplete makes sure that testdata has a story of every property.
func TestStoriesAreComplete(t *testing.T) {
	told := map[checker.Property]bool{}
	explained := map[string]bool{}
	for _, x := range sample.All(t) {
		for _, verdict := range x.Verdicts {
			told[verdict.Property] = told[verdict.Property] || len(verdict.Violations) > 0
		}
		for _, f := range x.Findings {
			explained[f.Mechanism.Ref] = true
		}
	}
	for _, p := range checker.Properties() {
		if !told[p] {
			t.Errorf("no history in internal/dev/sample/histories violates %s: add one", p)
		}
	}
	for _, ref := range []string{"R1", "R5", "R10", "R12", "R13", "R16"} {
		if !explained[ref] {
			t.Errorf("no history in testdata shows %s", ref)
		}
	}
}

// TestStoryNamesWhatItMust checks that the events which a finding and a violation name are told, up to the
// start of the overlap.
func TestStoryNamesWhatItMust(t *testing.T) {
	x := sample.Read(t, "loser-enters")
	if len(x.Findings) == 0 {
		t.Fatal("nothing was found")
	}
	f := x.Findings[0]
	story := Tell(checker.NewTimeline(x.History), f.Property, f.Violation, &f)
	told := map[int64]bool{}
	for _, step := range story.Steps {
		told[step.Event] = true
	}
	for _, index := range append(append([]int64{}, f.Events...), f.Violation.Events...) {
		if !told[index] && x.History.Events[index-1].Time <= f.Violation.From {
			t.Errorf("event %d is not told in\n%s", index, story)
		}
	}
}

func TestTrimKeepsWhatMatters(t *testing.T) {
	steps := func(ranks ...int) []ranked {
		var list []ranked
		for i, rank := range ranks {
			list = append(list, ranked{Step: Step{Event: int64(i + 1)}, rank: rank})
		}
		return list
	}
	many := func(n, rank int) []ranked {
		list := steps()
		for i := range n {
			list = append(list, ranked{Step: Step{Event: int64(i + 1)}, rank: rank})
		}
		return list
	}
	for _, test := range []struct {
		name  string
		steps []ranked
		want  int
	}{
		{"few steps stay", steps(rounding, aside, aside), 3},
		{"no steps", nil, 0},
		{"asides go together when it is many", steps(append([]int{vital, aside, aside, aside}, make([]int, 10)...)...), 11},
		{"all is vital", many(40, vital), maxSteps},
		{"a program that never paused", many(100_000, telling), maxSteps},
		{"essential steps all stay", slices.Repeat([]ranked{{Step: Step{Event: 1}, rank: aside, essential: true}}, 20), 20},
		{"what matters stays up to the limit", many(14, important), 14},
		{"rounding goes when it is many", many(14, rounding), comfortableSteps},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := trim(test.steps)
			if len(got) != test.want {
				t.Fatalf("%d steps left, want %d", len(got), test.want)
			}
			if n := len(test.steps); n > 0 && (got[0].Event != 1 || got[len(got)-1].Event != test.steps[n-1].Event) {
				t.Errorf("the first or the last step is gone: %v", got)
			}
		})
	}
}

func TestWordsKeepUnits(t *testing.T) {
	long := strings.Repeat("x", textWidth-6)
	b := page{width: textWidth}
	b.wrap(long+" 2.005 s, then c1 goes", 0)
	if want := long + "\n2.005 s, then c1 goes\n"; b.String() != want {
		t.Errorf("got %q, want %q", b.String(), want)
	}
}

// TestStoryIsTame checks that names with control characters and commands for the log of a build do nothing in a story,
// wherever its lines are broken.
func TestStoryIsTame(t *testing.T) {
	const evil = "\x1b[31m\n::error::x ::error::y\u202e"
	for width := range textWidth {
		name := strings.Repeat("n", width) + evil
		h := &history.History{
			Header: history.Header{Scenario: evil, Implementation: evil, Lock: name},
			Events: []history.Event{
				{Index: 1, Time: 1, Process: 0, Node: "c1", Type: history.Invoke, F: history.Acquire, Key: name},
				{Index: 2, Time: 2, Process: 0, Node: "c1", Type: history.OK, F: history.Acquire, Key: name},
				{Index: 3, Time: 3, Process: 1, Node: evil, Type: history.Invoke, F: history.Acquire, Key: name},
				{Index: 4, Time: 4, Process: 1, Node: evil, Type: history.OK, F: history.Acquire, Key: name},
			},
		}
		v := checker.Check(h, checker.Options{Properties: []checker.Property{checker.MutualExclusion}})[0]
		if len(v.Violations) == 0 {
			t.Fatalf("nothing is violated: %s", v.Why)
		}
		text := Tell(checker.NewTimeline(h), v.Property, v.Violations[0], nil).String()
		if strings.ContainsAny(text, "\x1b\u202e") || !strings.Contains(text, `\x1b[31m`) {
			t.Fatalf("a control character acts:\n%q", text)
		}
		for line := range strings.Lines(text) {
			if strings.HasPrefix(strings.TrimSpace(line), "::") {
				t.Fatalf("a line is a command:\n%s", text)
			}
		}
	}
}
