package survey

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/plan"
)

func newSurveyor(t *testing.T) (*Surveyor, *plan.Enumeration) {
	t.Helper()
	e, err := plan.NewEnumeration(&scenarios.Scenario{Server: scenarios.RedisMachine, Lease: time.Second},
		impl.Guarantees{Job: impl.Job{Longest: time.Second, Every: time.Hour}})
	if err != nil {
		t.Fatal(err)
	}
	return New(e), e
}

// randomReply depends on all that a request says.
func randomReply(program uint64, q Request) (r Reply, err error) {
	random := rand.New(rand.NewPCG(program, uint64(int(q.Stage)+10*q.Case+1000*len(q.Known.Steps))+uint64(q.Known.Lead)))
	for range random.IntN(4) {
		step := plan.Step{Name: fmt.Sprint(random.IntN(9)), Kind: plan.WorkStep, InCall: true}
		if step.Begin = time.Duration(random.IntN(1e9)); random.IntN(3) > 0 {
			step.Kind, step.Request = plan.RequestStep, "acquire #1"
		}
		r.BaseRun.Steps = append(r.BaseRun.Steps, Step{step, Identity{Action: step.Name}})
	}
	r.BaseRun.Cut, r.Period.Period = random.IntN(20) == 0, true
	if q.Stage == Disturbed && random.IntN(10) == 0 {
		r.BaseRun.NoCancel = new(true)
	}
	if random.IntN(50) == 0 {
		err = fmt.Errorf("case %d", q.Case)
	}
	return r, err
}

func TestOrderOfRepliesChangesNothing(t *testing.T) {
	mostOpen := 0
	for program := range uint64(300) {
		s, want := newSurveyor(t)
		s.Complete(func(q Request) (Reply, error) { return randomReply(program, q) })
		s, got := newSurveyor(t)
		var open []Request
		for order := rand.New(rand.NewPCG(program, 0)); ; {
			for q, some := s.Next(); some; q, some = s.Next() {
				open = append(open, q)
			}
			if mostOpen = max(mostOpen, len(open)); len(open) == 0 {
				break
			}
			i := order.IntN(len(open))
			reply, err := randomReply(program, open[i])
			s.Take(open[i], reply, err)
			open = slices.Delete(open, i, i+1)
		}
		if !s.Done() || got.String() != want.String() {
			t.Fatalf("program %d: done %v with\n%s\nwant\n%s", program, s.Done(), got, want)
		}
	}
	if mostOpen < 8 {
		t.Errorf("at most %d runs could be made at once", mostOpen)
	}
}

func TestFailedRoundIsLeftOut(t *testing.T) {
	s, e := newSurveyor(t)
	disturbed := 0
	s.Complete(func(q Request) (r Reply, _ error) {
		if q.Stage == Disturbed {
			if disturbed++; disturbed == 2 {
				return r, errors.New("it died\nwith a stack")
			}
		}
		step := plan.Step{Kind: plan.RequestStep, Request: "acquire #1"}
		r.BaseRun.Steps, r.Period.Period = []Step{{step, Identity{Action: fmt.Sprint(q.Stage)}}}, true
		return r, nil
	})
	if len(e.Steps) != 1 || e.Failure != "it died" || !e.Period || disturbed != 2 {
		t.Errorf("after %d disturbed runs the survey is %s", disturbed, e)
	}
}
