package verify

import (
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

var undeclared = []history.Header{
	{Opaque: true, Checks: &history.Checks{}},
	{Opaque: true, Checks: &history.Checks{}, Job: &history.Job{}},
	{Opaque: true, Checks: &history.Checks{}, Loop: &history.Loop{}},
}

func TestFixesWithoutFactsSuitEveryProgram(t *testing.T) {
	names := cause.Names()
	for _, w := range scenarios.Warnings() {
		names = append(names, string(w))
	}
	for _, h := range undeclared {
		for _, zooKeeper := range []bool{false, true} {
			for _, name := range names {
				if err := Vocabulary(&h, zooKeeper, cause.Declared("", subject.Of(&h), zooKeeper).Fix(name)); err != nil {
					t.Errorf("%s of a %s: %v", name, subject.Of(&h).Name, err)
				}
			}
		}
	}
}

func TestVocabularyRefusesUnsuitableAdvice(t *testing.T) {
	for _, text := range []string{"Make the node ephemeral.", "Or do not declare `Fair`.", "Or declare `fails_open`."} {
		if Vocabulary(&undeclared[0], false, text) == nil {
			t.Errorf("%q is accepted for a plain lock on Redis", text)
		}
	}
}
