package repair

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/scenarios"
)

func allNames() []string {
	names := cause.Names()
	for _, w := range scenarios.Warnings() {
		names = append(names, string(w))
	}
	for _, class := range cause.Classes() {
		names = append(names, class+"/unknown/any")
	}
	for _, m := range mechanism.All() {
		names = append(names, "overlap/pattern/"+m.Name)
	}
	for _, kind := range []string{checker.KindNoDuty, checker.KindTurns, checker.KindLeaderChanged} {
		names = append(names, "leader/unknown/"+kind)
	}
	return append(names, "stuck/unknown/"+checker.KindUnrecovered)
}

func TestEveryNameHasAFix(t *testing.T) {
	for _, name := range allNames() {
		if Of(name) == nil || Of(name).Why == "" || cause.HasCause(name) && Usual(name, false)+Usual(name, true) == "" {
			t.Errorf("%s has no repair: add it to a table of this package", name)
		}
	}
}

func TestEveryPatternFitsAName(t *testing.T) {
	var patterns []string
	for _, r := range table {
		patterns = append(patterns, strings.Fields(r.names)...)
	}
	for _, r := range flawRepairs {
		patterns = append(patterns, strings.Fields(r.under)...)
	}
	for _, c := range consequences {
		patterns = append(patterns, strings.Fields(c.from+" "+c.names)...)
	}
	for _, pattern := range patterns {
		if !slices.ContainsFunc(allNames(), func(name string) bool { return cause.Matches(pattern, name) }) {
			t.Errorf("no name fits %s", pattern)
		}
	}
}

func TestEveryStepCanBeChosen(t *testing.T) {
	for _, r := range table {
		for i, s := range r.steps {
			hides := func(earlier step) bool { return s.needs.has(earlier.needs) && earlier.shown == nil }
			if !s.extra && slices.ContainsFunc(r.steps[:i], hides) {
				t.Errorf("%s: an earlier step hides %q", r.names, s.text)
			}
		}
	}
}

func TestAllStepsOrNoneNameAMistake(t *testing.T) {
	for _, r := range table {
		for _, s := range r.steps {
			signed := cause.Defect{Signature: "job"}.With(s.mistake).Signature
			if _, read := cause.CutMistake(signed); read != s.mistake || !s.extra && (read == "") != (r.steps[0].mistake == "") {
				t.Errorf("%s: %q has the signature %q", r.names, s.text, signed)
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

func TestGroup(t *testing.T) {
	const release, skip, noTTL = "overlap/deleted/release", "overlap/deleted/skip", "stuck/leaked/no-ttl"
	var (
		calm    = Run{Needs: severity.NoFault, Source: "a:1"}
		paused  = Run{Needs: severity.SevereFault, Source: "a:1"}
		apart   = Run{Needs: severity.SevereFault, Source: "a:2"}
		endless = Run{Needs: severity.SevereFault, Clues: Clues{NoTTL: true}}
		fenced  = Run{Needs: severity.SevereFault, Clues: Clues{Taken: true, Fenced: true}}
		taken   = Run{Needs: severity.SevereFault, Clues: Clues{Taken: true}}
		expire  = Run{Needs: severity.SevereFault, Clues: Clues{OnlyTTL: true}}
	)
	d := func(name string, runs ...Run) Defect { return Defect{name, runs} }
	for _, test := range []struct {
		name    string
		defects []Defect
		want    []int
	}{
		{"one line, two repairs", []Defect{d(noTTL, calm), d("stuck/left/failed-work", calm)}, []int{0, 1}},
		{"one repair", []Defect{d("overlap/unlocked/error", calm), d("overlap/unlocked/no-request", apart)}, []int{0, 0}},
		{"a consequence that ranks higher", []Defect{d("stuck/idle/no-request", endless), d(noTTL, calm)}, []int{1, 1}},
		{"a run without the clue", []Defect{d("stuck/idle/no-request", endless, paused), d(noTTL, calm)}, []int{0, 1}},
		{"it needs less than its origin", []Defect{d(skip, calm, apart), d(release, apart)}, []int{0, 1}},
		{"one request, two names", []Defect{d(skip, calm), d(release, paused)}, []int{0, 0}},
		{"each explains the other", []Defect{d(release, paused), d(skip, paused)}, []int{0, 0}},
		{"a chain", []Defect{d(skip, apart), d("overlap/identity/shared", calm), d(release, paused)}, []int{1, 1, 1}},
		{"a lost lock", []Defect{d("data/stale/lost-lock", taken), d(release, paused)}, []int{1, 1}},
		{"a missing fence", []Defect{d("data/stale/lost-lock", fenced), d(release, paused)}, []int{0, 1}},
		{"a separate EXPIRE", []Defect{d(noTTL, calm), d("overlap/overwritten/acquire", expire)}, []int{0, 0}},
		{"a SET without NX", []Defect{d(noTTL, calm), d("overlap/overwritten/acquire", taken)}, []int{0, 1}},
		{"two panics", []Defect{d("code/panic/acquire", paused), d("code/panic/release", apart)}, []int{0, 1}},
	} {
		if got := Group(test.defects); !slices.Equal(got, test.want) {
			t.Errorf("%s: the groups are %v, want %v", test.name, got, test.want)
		}
	}
}
