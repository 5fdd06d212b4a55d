package survey

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

// Surveyor makes the survey of one program.
type Surveyor struct {
	result    *plan.Enumeration
	worksOnce bool
	seen      map[Identity]bool

	stage Stage
	// before is the result of the earlier stages, and cases are its cases.
	before plan.Survey
	cases  []plan.StepCase
	// runs has the case of each request of the stage. So many of them were asked for, and so many were joined.
	runs          []int
	asked, joined int
	early         map[int]answer // by case
}

type answer struct {
	Reply

	err error
}

// New starts a survey, which it writes to e.
func New(e *plan.Enumeration) *Surveyor {
	s := &Surveyor{result: e, seen: map[Identity]bool{}}
	s.begin(Footprint)
	return s
}

// Done reports whether the survey is complete.
func (s *Surveyor) Done() bool { return s.stage == done }

// Complete makes the remaining runs one after the other.
func (s *Surveyor) Complete(run func(Request) (Reply, error)) {
	for q, some := s.Next(); some; q, some = s.Next() {
		reply, err := run(q)
		s.Take(q, reply, err)
	}
}

// Next returns a further request. It reports false if there is none before more replies have come.
func (s *Surveyor) Next() (Request, bool) {
	// The time of the first request sizes all later runs.
	if s.asked == len(s.runs) || s.asked > s.joined && !s.hasRequest() {
		return Request{}, false
	}
	known := s.before
	known.Lead = s.result.Lead
	s.asked++
	q := Request{s.stage, known, s.runs[s.asked-1]}
	if s.isMoot(s.cases[q.Case]) {
		s.Take(q, Reply{}, nil)
		return s.Next()
	}
	return q, true
}

// isMoot reports whether an earlier run of the stage has shown that a case does not exist.
func (s *Surveyor) isMoot(c plan.StepCase) bool {
	return s.result.NoCancel && c.Disturbance() == plan.Stop
}

// Take accepts the replies in any order. It ignores those of a stage that is over.
func (s *Surveyor) Take(q Request, r Reply, err error) {
	if q.Stage != s.stage {
		return
	}
	s.early[q.Case] = answer{r, err}
	for s.stage == q.Stage {
		next := s.runs[s.joined]
		a, has := s.early[next]
		if !has {
			return
		}
		delete(s.early, next)
		s.joined++
		if err := s.join(s.cases[next], a); err != nil {
			s.fail(err)
		} else if s.joined == len(s.runs) || s.result.Spins {
			s.begin(s.stage + 1)
		}
	}
}

// begin starts the first stage from this one that needs a run.
func (s *Surveyor) begin(stage Stage) {
	s.before, s.cases = s.result.Survey, s.result.Cases()
	s.runs, s.asked, s.joined, s.early = nil, 0, 0, map[int]answer{}
	for s.stage = stage; s.stage < done; s.stage++ {
		for i, c := range s.cases {
			if s.needs(i, c) {
				s.runs = append(s.runs, i)
			}
		}
		if s.runs != nil {
			return
		}
	}
}

func (s *Surveyor) needs(i int, c plan.StepCase) bool {
	switch s.stage {
	case Footprint:
		return i == 0
	case Undisturbed:
		return true
	case Patience:
		return c.MeasuresPatience() && !s.result.Spins
	case Disturbed:
		return c.Reveals() && !s.result.Spins
	default:
		return i == 0 && s.result.IsPeriodic()
	}
}

// fail leaves out a stage in which a run has cost its worker. The cases so far have the same run, and report it.
func (s *Surveyor) fail(err error) {
	why, _, _ := strings.Cut(err.Error(), "\n")
	s.result.Survey = s.before
	s.result.Failure = cmp.Or(s.before.Failure, why)
	if s.stage == Patience || s.stage == Disturbed {
		s.begin(s.stage + 1)
	} else {
		s.begin(done)
	}
}

func (s *Surveyor) join(base plan.StepCase, a answer) error {
	v := s.result
	switch {
	case s.isMoot(base):
	case a.err != nil:
		return a.err
	case s.stage == Footprint:
		f := a.Footprint
		v.Version, v.Edition, v.Recovery, v.LongestLease = plan.SurveyVersion, plan.Edition, f.Recovery, f.LongestLease
		v.NoKey, v.NoLeaks, s.worksOnce = f.NoKey, f.NoLeaks, f.WorksOnce
	case s.stage == Patience:
		v.Steps = slices.Clone(v.Steps) // the earlier stages' result must stay as it is
		v.NotePatience(base.Step, a.Waited)
	case s.stage == Period:
		v.Period, v.Exits, v.Periods = a.Period.Period, a.Period.Exits, a.Period.Periods
		for _, step := range a.Period.Steps {
			v.Add(step)
		}
	default:
		s.joinBaseRun(base, a.BaseRun)
	}
	return nil
}

func (s *Surveyor) joinBaseRun(base plan.StepCase, run BaseRunFacts) {
	v := s.result
	for _, step := range run.Steps {
		s.add(base, step)
	}
	v.Informed = v.Informed || run.Informed && base.Step == nil
	v.Unfinished = v.Unfinished || run.InCall && v.MustReturn(base)
	if run.Cut {
		v.Cut++
		// The other base runs would be as long, and get no further.
		v.Spins = !slices.ContainsFunc(v.Steps, func(x plan.Step) bool { return x.Kind == plan.WorkStep })
	}
	if run.NoCancel != nil {
		v.NoCancel = *run.NoCancel
	}
}

// add adds a step, unless an earlier base run has had it.
func (s *Surveyor) add(base plan.StepCase, step Step) {
	id := step.Identity
	if id.Entry = path.Dir(base.Role()); step.Kind == plan.WorkStep {
		id.Action = base.Role()
	}
	// If the work is done only once, no rival wants the lock at the release unless the work has failed.
	if s.worksOnce && base.Step == nil && base.Fails() && step.Phase == plan.AfterWork {
		id.Entry = base.Role()
	}
	if base.Step != nil && !s.seen[id] { // a cleanup is one step, whichever failure it follows
		id.Replies, id.Waited = "", false
	}
	if s.seen[id] || step.Kind == plan.WorkStep && !s.result.OwnWork(base) {
		return
	}
	if s.seen[id], step.Role = true, base.Role(); base.Step != nil {
		step.Under = base.Name()
	}
	if step.Request != "" && !s.hasRequest() {
		s.result.Lead = step.Begin
	}
	s.result.Add(step.Step)
}

func (s *Surveyor) hasRequest() bool {
	return slices.ContainsFunc(s.result.Steps, func(x plan.Step) bool { return x.Request != "" })
}
