package anomaly

import (
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func (s *script) granted(at time.Duration, p int) *script {
	return s.add(at, p, history.OK, history.Acquire, history.Event{Count: 1})
}

func TestCosts(t *testing.T) {
	type cost struct {
		fenced, cutShort bool
		idle             time.Duration
	}
	held := func() *script { return run(1).lock(1, 1).ask(3, 2) }
	failed := history.Event{}
	for _, test := range []struct {
		name   string
		run    *script
		pauses []Span
		want   cost
	}{
		{"handoff", held().unlock(9, 1).granted(9, 2), nil, cost{}},
		{"crash", held().info(4, 1, history.Crash).granted(11, 2), nil, cost{idle: 7}},
		{"pause", held().granted(11, 2).unlock(16, 1), []Span{{"c1", 2, 16}}, cost{idle: 8}},
		{"short pause", held().unlock(9, 1).granted(9, 2), []Span{{"c1", 4, 6}}, cost{idle: 2}},
		{"never served", held().unlock(4, 1).end(50), nil, cost{idle: 46}},
		{"error", run(1).ask(1, 2).info(3, 2, history.Acquire).ask(4, 2).granted(6, 2), nil, cost{idle: 5}},
		{"gave up", run(1).ask(1, 2).add(3, 2, history.Fail, history.Acquire, failed).lock(9, 2), nil, cost{idle: 2}},
		{"impaired waiter", run(1).ask(1, 1).granted(9, 1), nil, cost{}},
		{"deadline", run(1).lease(1, 1, 5).unlock(5, 1), nil, cost{cutShort: true}},
		{"renewed", run(1).lease(1, 1, 5).renew(4, 1, 9).unlock(8, 1), nil, cost{}},
		{"lost", run(1).lock(1, 1).info(2, 1, history.Lost), nil, cost{cutShort: true}},
		{"lost after the release", run(1).lock(1, 1).unlock(2, 1).info(2, 1, history.Lost), nil, cost{}},
		{"fenced", run(1).lease(1, 1, 5).send(2, 1).lock(6, 2).write(6, 2).arrive(7, 1, false), nil, cost{fenced: true}},
	} {
		for i := range test.run.Events {
			test.run.Events[i].Node = fmt.Sprint("c", test.run.Events[i].Process)
		}
		r := Check(&test.run.History)
		if got := (cost{r.Fenced, r.CutShort, r.LongestIdle([]string{"c1"}, test.pauses)}); got != test.want {
			t.Errorf("%s: %+v, want %+v", test.name, got, test.want)
		}
	}
}

func TestLateService(t *testing.T) {
	for name, test := range map[string]struct {
		run   *script
		stuck bool
	}{
		"after the grace period": {run(1).ask(1, 1).heal(2).granted(102, 1), true},
		"within it":              {run(1).ask(1, 1).heal(2).granted(101, 1), false},
		"behind a holder":        {run(1).lock(0, 2).ask(1, 1).heal(2).unlock(50, 2).granted(102, 1), false},
		"after a break": {
			run(1).ask(1, 1).heal(2).add(3, 1, history.Fail, history.Acquire, history.Event{}).lock(200, 1), false,
		},
	} {
		if got := CheckWithLateService(&test.run.History).Anomalies; (got != nil) != test.stuck {
			t.Errorf("%s: %v", name, got)
		}
	}
}
