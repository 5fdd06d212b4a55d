package guest

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/harness/summary"
	"github.com/picklock-dev/picklock/reports/ci"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// invariantCases say of the jobs in data.txtar whether the member is the option, and whether a line tells the user.
var invariantCases = map[string]struct{ isOption, told bool }{
	"Job": {}, "Own": {},

	"Arguments": {false, true}, "Property": {false, true}, "CalledMemory": {false, true},
	"CalledFalse": {false, true}, "CalledText": {false, true}, "CalledStatic": {false, true},

	"Called": {true, true}, "Server": {true, true}, "Misspelled": {true, true}, "File": {true, true},
	"Memory": {true, true}, "Text": {true, true},
	"Store": {true, false}, "Handler": {true, false}, "Option": {true, false},
}

func TestMemberNamedInvariant(t *testing.T) {
	t.Chdir(unpack(t, "data.txtar"))
	for _, file := range []string{"own.py", "own.cjs", "Own.java"} {
		t.Run(file, func(t *testing.T) {
			s := start(t, prepare(t, File{Path: file}))
			uses, err := s.ObserveInvariants()
			if err != nil || s.SettleInvariants(uses) != nil {
				t.Fatal(err)
			}
			worker := start(t, s.Launch())
			for i, l := range s.Locks {
				name := path.Base(l.Entry.Name)
				want, known := invariantCases[strings.TrimPrefix(name, "job")]
				told := slices.ContainsFunc(s.Warnings, func(w string) bool { return strings.HasPrefix(w, name+": ") })
				if job := l.Entry.Guarantees.Job; !known || job.Invariant != want.isOption || told != want.told ||
					job != worker.Locks[i].Entry.Guarantees.Job {
					t.Errorf("%s: got %+v and told %t after %+v, want %+v", name, job, told, uses[name], want)
				}
				if want.isOption {
					continue
				}
				outcome := playInTurns(t, worker.Locks[i])
				evaluated := slices.ContainsFunc(outcome.Timeline.Events, func(e history.Event) bool {
					return e.F == history.Asserted
				})
				if doubts := doubtsOf(outcome.Calls); evaluated || outcome.Timeline.Unsupported() != "" ||
					slices.Contains(doubts, ci.InvariantIgnored) != want.told {
					t.Errorf("%s has the doubts %q after:\n%s", name, doubts, transcript(outcome))
				}
			}
		})
	}
}

// privateFileCases have the file that makes the result unknown, or else the doubt.
var privateFileCases = map[string]struct{ file, doubt string }{
	"Job": {}, "OpenUnread": {}, "Logs": {}, "DatabaseUnchanged": {}, "Unchanged": {},

	"Reads": {file: "data/real.txt"}, "Exists": {file: "data/done"}, "Lists": {file: "data/c1"},
	"Removes": {file: "data/real.txt"}, "Open": {file: "data/real.txt"}, "Exits": {file: "data/real.txt"},
	"DatabaseRead": {file: "data/app.db"}, "DatabaseWithLog": {file: "data/app.db"},

	"Database": {doubt: ci.PrivateDatabase}, "DatabaseUnread": {doubt: ci.PrivateDatabase},
}

func TestPrivateFiles(t *testing.T) {
	t.Chdir(unpack(t, "data.txtar"))
	for _, file := range []string{"files.py", "files.cjs"} {
		t.Run(file, func(t *testing.T) {
			for _, l := range start(t, prepare(t, File{Path: file})).Locks {
				want, known := privateFileCases[strings.TrimPrefix(path.Base(l.Entry.Name), "job")]
				outcome := playInTurns(t, l)
				why, doubts := outcome.Timeline.Unsupported(), strings.Join(doubtsOf(outcome.Calls), " ")
				namesFile := strings.Contains(why, " "+want.file+",") && strings.Contains(why, "m.store")
				if !known || want.file != "" && !namesFile || want.file == "" && (why != "" || doubts != want.doubt) {
					t.Errorf("%s: got %q and the doubts %q, want %+v", l.Entry.Name, why, doubts, want)
				}
			}
		})
	}
}

// playInTurns has two machines make one call each.
func playInTurns(t *testing.T, l Lock) *runner.Outcome {
	t.Helper()
	scenario, err := scenarios.Parse("case.yaml", []byte("name: case\nclients: 2\nlock: {lease: 1s}\n"+
		"program: {c1: [run 100ms], c2: [wait 500ms, run 100ms]}\nheal: 0s\nuntil: 2s\n"))
	if err != nil {
		t.Fatal(err)
	}
	outcome, err := runner.Finish(t, setupOf((*runner.Locks)(nil).With(l.Entry), l, scenario, 1))
	if err != nil || outcome.Err != nil {
		t.Fatal(l.Entry.Name, err, outcome)
	}
	return outcome
}

func doubtsOf(calls *tally.Calls) (kinds []string) {
	for _, d := range summary.Applications([]*campaign.Row{{Tally: campaign.Tally{Calls: calls}}})[0].Doubts {
		kinds = append(kinds, d.Kind)
	}
	return kinds
}
