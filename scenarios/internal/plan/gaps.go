package plan

import (
	"path"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/scenarios/gap"
)

// MustReturn reports whether a base run has the plain call of the program: without a rival, a fault or long work.
// If the survey does not see the end of that call, its release gets no cases.
func (e *Enumeration) MustReturn(c StepCase) bool {
	return c.Step == nil && e.style.ends && path.Base(c.role.name) == e.style.roles[0].name
}

// Gaps says what the cases leave out.
func (e *Enumeration) Gaps() (gaps []gap.Gap) {
	add := func(applies bool, kind gap.Kind, text string) {
		if applies {
			gaps = append(gaps, gap.Gap{Kind: kind, Text: text})
		}
	}
	tooLong := e.Spins || e.Unfinished
	add(e.Failure != "", gap.SurveyFailed, "steps may be missing, since a base run failed: "+e.Failure)
	add(tooLong, gap.CallTooLong, "a call without a rival had not ended after several leases or thousands of requests, "+
		"so its later steps got no cases: shorten it in the test, with less data or without its sleeps")
	add(e.Cut > 0 && !tooLong, gap.BaseRunCut, "later steps may be missing, since "+quantity.Plural(e.Cut, "base run")+
		" had to end after thousands of requests")
	add(e.Omitted > 0, gap.TooManySteps, quantity.Plural(e.Omitted, "step")+" beyond the limit got no cases")
	add(e.IsPeriodic() && !e.Period, gap.CasesLeftOut,
		"no case waits for the next period, since the application sends too many messages until then")
	add(e.IsPeriodic() && e.Period && e.Exits && e.Periods == "" && !e.options.MaySkip, gap.CasesLeftOut,
		"no case calls the job just as a period begins, since the application sends too many messages until then")
	add(e.NoKey, gap.NoLockKey, "no lock key is known, so work without the lock, a release of another's lock and a "+
		"lock that is left behind were not checked: declare the lock keys in the constructor")
	add(e.NoLeaks, gap.LeakUnnoticed, "a lock that is left behind may go unnoticed, since a call can have nothing to do")
	add(e.NoCancel, gap.CasesLeftOut, "no case cancels a call, since that does not reach the work")
	return gaps
}
