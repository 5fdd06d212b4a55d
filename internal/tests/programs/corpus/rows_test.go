package corpus

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios"
)

// allRows joins the rows of all files.
func allRows() []row {
	return slices.Concat(
		idiomRows, statementRows, backgroundRows,
		formsRows, kindRows, operationRows, scenarioRows, conditionRows, defectsRows, trialRows, guestRows, guestJobRows,
		names, rules, misleading, extremeRows, jobRows, jobMarginRows, stepRows, handlerRows, loopRows, reachRows,
		callErrorRows, lockKeyRows, usedRows, faultlessRows, headlineRows, activityRows, unprovokedRows, overdueRows,
		unhelpedRows, premiseRows, deadlineRows,
	)
}

// row is one lock in one case, and the expected result.
type row struct {
	design *design
	// bug is "" for the correct lock: a past false alarm, or a case that needs a limitation or an allowance.
	bug string
	// label tells apart several rows of one design and bug.
	label string

	// scenario is the case in YAML, with concrete faults; see inlineDefaults for what it may omit. If it is empty, the
	// case is in the row's file under testdata.
	scenario string
	seed     uint64 // of an inline scenario; 0 = 1
	// step takes the place of both. It names an enumerated case, such as "winner/SET/crash".
	step string

	// defect is the name that picklock gives the run; "" = the run passes.
	defect string
	// blames is the function of the defect's source line, such as "plain.unlock"; "" = no line is blamed. Of a lock
	// that kills its worker only the file is known, such as "plain.go".
	blames string
	// says is a text that the counterexample or the fix must have.
	says string
	// lockKeys are those that the experiment must find.
	lockKeys []string
	// violates is a property that must be violated, where the defect's name does not imply it.
	violates checker.Property
	// warning must be raised, and not by the twin.
	warning scenarios.Warning
	// limitation, a name in checker.Limitations, must exempt an overlap.
	limitation string
	// excused says that the invariant must fail with an excuse.
	excused bool
	// allowance, such as history.AllowBackOff, must be needed: without it the run would violate a property.
	allowance string
	// probe, such as history.ProbeTry, must fail in the recovery check.
	probe string
	// pattern, such as "R14", is the bug pattern that must be recognized.
	pattern string

	// onlyPorcupine says that no other check may notice the bug.
	onlyPorcupine bool

	// suite names the scenario of the default suite that is written for the bug. Its default seeds must find the bug and
	// pass the twin. If it is empty, any scenario may find the bug. A row without a bug must pass them.
	suite string
	// conditions lists those that the bug needs. One of them must remain when the suite's find is shrunk.
	conditions []string

	// slow leaves the row to the tests of a release.
	slow bool
	// race says that the row needs the race detector. It is skipped without -race.
	race bool
	// missed says why the default suite does not find the bug by itself.
	missed string
}

// name is that of the row's subtest: design/bug, then the label if there is one.
func (r row) name() string { return strings.TrimSuffix(r.lockName(r.bug)+"/"+slug(r.label), "/") }

// lockName names the row's design with a bug.
func (r row) lockName(bug string) string { return r.design.name + "/" + cmp.Or(slug(bug), "correct") }

var separators = regexp.MustCompile(`[^a-z0-9]+`)

// slug makes a text fit for the name of a test or a file.
func slug(text string) string {
	return strings.Trim(separators.ReplaceAllString(strings.ToLower(strings.ReplaceAll(text, "'", "")), "-"), "-")
}
