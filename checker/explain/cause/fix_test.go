package cause

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/scenarios"
)

func allNames() []string {
	names := Names()
	for _, w := range scenarios.Warnings() {
		names = append(names, string(w))
	}
	for _, class := range Classes() {
		names = append(names, string(class.Unnamed())+"/any")
	}
	for _, m := range mechanism.All() {
		names = append(names, "overlap/pattern/"+m.Name)
	}
	for _, kind := range []string{findings.KindNoDuty, findings.KindTurns, findings.KindLeaderChanged} {
		names = append(names, "leader/unknown/"+kind)
	}
	return append(names, "stuck/unknown/"+findings.KindUnrecovered)
}

// hasUsualFix reports whether some program gets a fix without the facts of a run.
func hasUsualFix(name string) bool {
	return slices.ContainsFunc([]*subject.Subject{subject.Lock, subject.Job, subject.Loop}, func(s *subject.Subject) bool {
		return Declared("", s, false).Fix(name)+Declared("", s, true).Fix(name) != ""
	})
}

// A sentence that begins with its subject would say what the code does, and picklock has not seen the code.
func TestFixesOnlyAdvise(t *testing.T) {
	statement := regexp.MustCompile(`(^|\. )(The|This|That|These|It|Its|A|An|Another|Any|No|Nothing|Other|Two|Each) `)
	for _, r := range allRepairs() {
		for _, s := range r.steps {
			if statement.MatchString(s.text) {
				t.Errorf("%s has a sentence that is no advice: %q", r.id, s.text)
			}
		}
	}
}

func TestEveryNameHasAFix(t *testing.T) {
	for _, name := range allNames() {
		r := RepairOf(name)
		if r == nil || r.Why == "" || HasCause(name) && !hasUsualFix(name) {
			t.Errorf("%s has no repair: give it a Kind, and list that in names.go", name)
		}
	}
}

// The compiler checks each reference to a kind or a family, but not that names.go lists it or that it has a member.
func TestEveryKindIsListed(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	declaration := regexp.MustCompile(`define\(Kind\{\s+Name: +"(.+)"|Family = "(.+)"`)
	kinds := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range declaration.FindAllStringSubmatch(string(source), -1) {
			if m[1] != "" {
				kinds++
			}
			if Lookup(m[1]) == nil && !slices.ContainsFunc(Names(), Family(m[2]).Includes) && file != "fix_test.go" {
				t.Errorf("names.go has nothing for %s%s of %s", m[1], m[2], file)
			}
		}
	}
	if kinds < len(table)+len(warnings) {
		t.Errorf("only %d kinds are declared", kinds)
	}
}

func TestEveryStepCanBeChosen(t *testing.T) {
	for _, r := range allRepairs() {
		for i, s := range r.steps {
			hides := func(earlier step) bool { return s.needs.has(earlier.needs) && earlier.shown == nil }
			if !s.extra && slices.ContainsFunc(r.steps[:i], hides) {
				t.Errorf("%s: an earlier step hides %q", r.id, s.text)
			}
		}
	}
}

func TestAllStepsOrNoneNameAMistake(t *testing.T) {
	for _, r := range allRepairs() {
		for _, s := range r.steps {
			signed := Defect{Signature: "job"}.With(s.mistake).Signature
			if _, read := CutMistake(signed); read != s.mistake || !s.extra && (read == "") != (r.steps[0].mistake == "") {
				t.Errorf("%s: %q has the signature %q", r.id, s.text, signed)
			}
		}
	}
}

func TestOptionsAreSpelledForTheLanguage(t *testing.T) {
	for _, test := range [][2]string{
		{"TestJob", "`FailsOpen`"}, {"python/Job", "`fails_open`"}, {"node/job", "`failsOpen`"}, {"java/Job", "`failsOpen`"},
	} {
		p := Declared(test[0], subject.Job, false)
		p.traits |= knewItHadNoLock
		if fix := p.Fix("overlap/unlocked/error"); !strings.Contains(fix, test[1]) {
			t.Errorf("%s: %q lacks %s", test[0], fix, test[1])
		}
	}
}
