package defects

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/internal/dev/threshold"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

var (
	measured = flag.String("measure", "", "the locks for TestMeasure, with commas: of this package, or of forms")
	estimate = flag.Bool("estimate", false, "derive the combinations of bugs from the runs with one bug")
)

// TestMeasure checks that each bug has few names, and that a third bug fails a test that accepts two.
func TestMeasure(t *testing.T) {
	if *measured == "" {
		t.Skip("it takes minutes; see the README")
	}
	if !sim.Instrumented() {
		runInstrumented(t)
		return
	}
	chance.Prepare(t)
	var sum score
	for name := range strings.SplitSeq(*measured, ",") {
		sum.add(t, subjectNamed(t, name))
	}
	fmt.Printf("%d names for %d bugs: %.2f per bug\n", sum.names, sum.bugs, float64(sum.names)/float64(sum.bugs))
	fmt.Printf("third bug caught in %d of %d cases, %d of them by a new name\n", sum.caught, sum.cases, sum.byName)
	if sum.names > 2*sum.bugs {
		t.Error("want at most 2 names per bug")
	}
	threshold.AtLeast(t, 90, sum.caught, sum.cases, "third bugs are caught")
}

// runInstrumented repeats the test in the instrumented build. It runs its seeds itself, to learn the name of each.
func runInstrumented(t *testing.T) {
	self, err := testbuild.BuildSelf(t.Context(), t.TempDir)
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), self.Program, "-test.run=^TestMeasure$", "-measure="+*measured,
		fmt.Sprint("-estimate=", *estimate))
	command.Env, command.Stdout, command.Stderr = campaign.WorkerEnvironment(), os.Stdout, os.Stderr
	if err := command.Run(); err != nil {
		t.Fatal(err)
	}
}

func subjectNamed(t *testing.T, name string) Subject {
	if i := slices.IndexFunc(Subjects, func(s Subject) bool { return s.Name == name }); i >= 0 {
		return Subjects[i]
	}
	i := slices.IndexFunc(forms.Forms, func(f forms.Form) bool { return "forms/"+f.Name == name })
	if i < 0 {
		t.Fatalf("-measure: no lock is named %q", name)
	}
	form := forms.Forms[i]
	return Subject{name, form.Safeguards, func(on ...string) picklock.Lock {
		lock := form.Lock
		if lock.Lease == 0 {
			lock.Lease = time.Second
		}
		lock.New = func(m *picklock.Machine) (picklock.Mutex, error) { return form.New(m, bugs(on).has), nil }
		return lock
	}}
}

// seed is one run of the suite.
type seed struct {
	scenario string
	number   uint64
}

// failures has the name of each failing seed.
type failures map[seed]string

func (f failures) counts() map[string]int {
	counts := map[string]int{}
	for _, name := range f {
		counts[name]++
	}
	return counts
}

// run runs the default suite, or those of its seeds that are in only.
func run(t *testing.T, lock picklock.Lock, only failures) failures {
	entry, err := lock.Entry("TestMeasure")
	if err != nil {
		t.Fatal(err)
	}
	locks, found := (*runner.Locks)(nil).With(entry), failures{}
	for _, s := range scenarios.Suite(entry, lock.Servers, entry.Lease) {
		for number := range scenarios.SeedsUpTo(s.Seeds).All() {
			if only != nil && only[seed{s.Name, number}] == "" {
				continue
			}
			setup := runner.Setup{Scenario: s, Implementation: entry.Name, Locks: locks, Seed: number, Strategy: s.Strategy}
			if name := nameOf(t, setup, only == nil); name != "" {
				found[seed{s.Name, number}] = name
			}
		}
	}
	return found
}

// nameOf returns "" for a seed that passes. Evidence is costly, so a seed that is likely to pass first runs without.
func nameOf(t *testing.T, setup runner.Setup, likelyPasses bool) string {
	if setup.Trace = sim.Full; likelyPasses {
		setup.Trace = sim.HashOnly
	}
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatalf("seed %d of %s: %v", setup.Seed, setup.Scenario.Name, err)
	}
	if _, fails := outcome.Find(runner.Wanted{}); fails && likelyPasses {
		return nameOf(t, setup, false)
	}
	choice, _ := outcome.Defect(nil)
	return choice.Defect.Name
}

// trial has the failures of one lock, by its bugs.
type trial struct {
	Subject
	found map[string]failures
	// suspects fail with one bug or with all. Combinations run only these.
	suspects failures
}

// with returns the failures with some bugs. An estimate gives a seed the name that it has with the first of them.
func (tr *trial) with(t *testing.T, on ...string) failures {
	if *estimate {
		union := failures{}
		for _, bug := range slices.Backward(on) {
			maps.Copy(union, tr.found[bug])
		}
		return union
	}
	key := strings.Join(slices.Sorted(slices.Values(on)), ",")
	if tr.found[key] == nil {
		tr.found[key] = run(t, tr.With(on...), tr.suspects)
	}
	return tr.found[key]
}

type score struct{ bugs, names, cases, caught, byName int }

func (sum *score) add(t *testing.T, s Subject) {
	tr := &trial{Subject: s, found: map[string]failures{}, suspects: failures{}}
	for _, bug := range s.Bugs {
		tr.found[bug] = run(t, s.With(bug), nil)
		maps.Copy(tr.suspects, tr.found[bug])
		counts := tr.found[bug].counts()
		sum.bugs, sum.names = sum.bugs+1, sum.names+len(counts)
		fmt.Printf("%s, %s: %v\n", s.Name, bug, counts)
		if len(counts) == 0 {
			t.Errorf("%s: %q is not found", s.Name, bug)
		}
	}
	if !*estimate {
		all := run(t, s.With(s.Bugs...), nil)
		maps.Copy(tr.suspects, all)
		fmt.Printf("%s, all bugs: %v\n", s.Name, all.counts())
	}
	for i, a := range s.Bugs {
		for _, b := range s.Bugs[:i] {
			for _, c := range s.Bugs {
				if c != a && c != b && !sum.compare(tr.with(t, a, b).counts(), tr.with(t, a, b, c).counts()) {
					fmt.Printf("%s: %q is missed once %q and %q are accepted\n", s.Name, c, a, b)
				}
			}
		}
	}
}

// compare reports whether a test that accepts some counts fails on others. An entry that is gone does not count.
func (sum *score) compare(known, now map[string]int) bool {
	newName, frequent := false, false
	for name, n := range now {
		newName, frequent = newName || known[name] == 0, frequent || n > accepted.Limit(known[name])
	}
	if sum.cases++; newName {
		sum.byName++
	}
	if newName || frequent {
		sum.caught++
	}
	return newName || frequent
}
