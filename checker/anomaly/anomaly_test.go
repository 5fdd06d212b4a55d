package anomaly

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// script builds a history with a grace period of 100. Times are plain numbers.
type script struct{ history.History }

func (s *script) add(at time.Duration, process int, t history.Type, f string, e history.Event) *script {
	e.Index, e.Time, e.Process, e.Type, e.F = int64(len(s.Events)+1), at, process, t, f
	s.Events = append(s.Events, e)
	return s
}

func (s *script) ask(at time.Duration, p int) *script {
	return s.add(at, p, history.Invoke, history.Acquire, history.Event{})
}

// get makes an acquire that returns at once. The event has what the call and the grant say.
func (s *script) get(at time.Duration, p int, e history.Event) *script {
	e.Count = max(e.Count, 1)
	return s.add(at, p, history.Invoke, history.Acquire, e).add(at, p, history.OK, history.Acquire, e)
}

// try makes an attempt that returns at once.
func (s *script) try(at time.Duration, p int, result history.Type) *script {
	return s.ask(at, p).add(at, p, result, history.Acquire, history.Event{Count: 1})
}

func (s *script) lock(at time.Duration, p int) *script { return s.get(at, p, history.Event{}) }

func (s *script) lease(at time.Duration, p int, deadline time.Duration) *script {
	return s.get(at, p, history.Event{Deadline: deadline})
}

func (s *script) leave(at time.Duration, p int, left int64) *script {
	e := history.Event{Count: left}
	return s.add(at, p, history.Invoke, history.Release, e).add(at, p, history.OK, history.Release, e)
}

func (s *script) unlock(at time.Duration, p int) *script { return s.leave(at, p, 0) }

func (s *script) info(at time.Duration, p int, f string) *script {
	return s.add(at, p, history.Info, f, history.Event{})
}

func (s *script) renew(at time.Duration, p int, deadline time.Duration) *script {
	return s.add(at, p, history.Info, history.Renew, history.Event{Deadline: deadline})
}

func (s *script) send(at time.Duration, p int) *script {
	return s.add(at, p, history.Invoke, history.Write, history.Event{})
}

func (s *script) arrive(at time.Duration, p int, accepted bool) *script {
	return s.add(at, p, history.Info, history.Applied, history.Event{Accepted: accepted})
}

func (s *script) write(at time.Duration, p int) *script { return s.send(at, p).arrive(at, p, true) }

func (s *script) heal(at time.Duration) *script {
	return s.info(at, history.ProcessFault, history.Healed)
}

func (s *script) end(at time.Duration) *script {
	return s.info(at, history.ProcessFault, history.WorkloadEnd)
}

func run(permits int) *script {
	return &script{history.History{Header: history.Header{Permits: permits, Checks: &history.Checks{Grace: 100}}}}
}

func TestAnomalies(t *testing.T) {
	overlap, stale, stuck := []Kind{Overlap}, []Kind{StaleWrite}, []Kind{Stuck}
	reader, inner := history.Event{Read: true}, history.Event{Count: 2}
	keys := func(keys string) history.Event { return history.Event{Keys: keys} }
	for _, test := range []struct {
		name string
		run  *script
		want []Kind
	}{
		{"in turn", run(1).lock(1, 1).unlock(2, 1).lock(2, 2), nil},
		{"at once", run(1).lock(1, 1).lock(2, 2).unlock(2, 1), overlap},
		{"at the deadline", run(1).lease(1, 1, 5).lock(5, 2), nil},
		{"before the deadline", run(1).lease(1, 1, 5).lock(4, 2), overlap},
		{"before a renewed deadline", run(1).lease(1, 1, 5).renew(4, 1, 9).lock(6, 2), overlap},
		{"revived by a renewal", run(1).lease(1, 1, 5).lock(6, 2).renew(7, 1, 9), overlap},
		{"not revived after a loss", run(1).lease(1, 1, 5).info(5, 1, history.Lost).lock(6, 2).renew(7, 1, 9), nil},
		{"expired on arrival", run(1).lock(1, 1).lease(6, 2, 5), nil},
		{"lost on arrival", run(1).lock(1, 1).lock(6, 2).info(6, 2, history.Lost), nil},
		{"told of the loss too late", run(1).lock(1, 1).lock(2, 2).info(3, 1, history.Lost), overlap},
		{"after a crash", run(1).lock(1, 1).info(2, 1, history.Crash).lock(3, 2), nil},
		{"after a failed extension", run(1).lock(1, 1).info(2, 1, history.Extend).lock(3, 2), nil},
		{"after an inner release", run(1).lock(1, 1).get(2, 1, inner).leave(3, 1, 1).lock(4, 2), overlap},
		{"after a late inner hold", run(1).lease(1, 1, 2).get(3, 1, inner).leave(4, 1, 1).lock(5, 2), nil},
		{"two readers", run(1).get(1, 1, reader).get(2, 2, reader), nil},
		{"a reader and a writer", run(1).get(1, 1, reader).lock(2, 2), overlap},
		{"different keys", run(1).get(1, 1, keys("a b")).get(2, 2, keys("c")), nil},
		{"a common key", run(1).get(1, 1, keys("a b")).get(2, 2, keys("b c")), overlap},
		{"two permits", run(2).lock(1, 1).lock(2, 2), nil},
		{"a third holder of two permits", run(2).lock(1, 1).lock(2, 2).lock(3, 3), overlap},
		{"after the workload", run(1).lock(1, 1).end(2).lock(3, 2), nil},

		{"late write", run(1).lease(1, 1, 5).send(2, 1).lock(6, 2).write(7, 2).arrive(8, 1, true), stale},
		{"after the workload", run(1).lease(1, 1, 5).send(2, 1).lock(6, 2).write(7, 2).end(8).arrive(9, 1, true), stale},
		{"fenced", run(1).lease(1, 1, 5).send(2, 1).lock(6, 2).write(7, 2).arrive(8, 1, false), nil},
		{"late, but first", run(1).lease(1, 1, 5).send(2, 1).lock(6, 2).arrive(7, 1, true).write(8, 2), nil},
		{"lost write", run(1).lease(1, 1, 5).send(2, 1).lock(6, 2).write(7, 2).unlock(8, 2).lock(9, 1).write(9, 1), nil},
		{"holders of a semaphore", run(2).lock(1, 1).lock(2, 2).write(3, 2).write(4, 1), nil},

		{"never served", run(1).ask(1, 1).heal(5).end(105), stuck},
		{"within the grace", run(1).ask(1, 1).heal(5).end(104), nil},
		{"behind a holder", run(1).lock(1, 2).ask(1, 1).heal(5).unlock(50, 2).end(105), nil},
		{"served in the end", run(1).ask(1, 1).heal(5).add(200, 1, history.OK, history.Acquire, inner).end(200), nil},
		{"gave up early", run(1).ask(1, 1).heal(5).info(6, 1, history.Acquire).end(200), nil},
		{"only errors", run(1).heal(5).ask(6, 1).info(7, 1, history.Acquire).ask(110, 1).end(110), stuck},
		{"crashed while waiting", run(1).ask(1, 1).info(2, 1, history.Crash).heal(5).end(200), nil},
		{"two bugs", run(1).lease(1, 1, 4).lease(2, 2, 4).ask(3, 3).heal(5).end(200), []Kind{Overlap, Stuck}},
	} {
		var got []Kind
		for _, a := range Check(&test.run.History).Anomalies {
			got = append(got, a.Kind)
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: %v, want %v", test.name, got, test.want)
		}
	}
}

func TestSleepBetweenAttemptsIsNoWait(t *testing.T) {
	const granted, refused, failed = history.OK, history.Fail, history.Info
	after := func(first history.Type) *script { return run(1).try(1, 1, first).heal(5) }
	returns := func(s *script, at time.Duration, result history.Type) *script {
		return s.add(at, 1, result, history.Acquire, history.Event{Count: 1})
	}
	for name, test := range map[string]struct {
		run   *script
		stuck bool
	}{
		"granted after a sleep":         {after(failed).try(200, 1, granted), false},
		"granted across the bound":      {returns(after(failed).ask(104, 1), 106, granted), false},
		"in a new call at the end":      {after(refused).ask(199, 1).end(200), false},
		"one error after a sleep":       {after(refused).try(200, 1, failed), false},
		"one error, and then granted":   {after(failed).try(200, 1, failed).try(400, 1, granted), false},
		"refused only within the bound": {after(refused).try(104, 1, refused).end(300), false},
		"two errors, and then granted":  {after(failed).try(200, 1, failed).try(201, 1, failed).try(202, 1, granted), false},
		"a release after a sleep":       {after(failed).unlock(200, 1), false},

		"still refused":                 {after(refused).try(105, 1, refused), true},
		"still refused, and in a call":  {after(refused).try(105, 1, refused).ask(300, 1).end(300), true},
		"errors for the whole bound":    {after(failed).try(200, 1, failed).try(300, 1, failed), true},
		"such errors, and then granted": {after(failed).try(6, 1, failed).try(106, 1, failed).try(300, 1, granted), true},
		"retries until the bound":       {after(failed).try(20, 1, failed).try(105, 1, failed), true},
		"a call that stays open":        {after(failed).ask(200, 1).end(300), true},
		"a call that is granted late":   {returns(after(failed).ask(200, 1), 300, granted), true},
		"a slow error and an open call": {returns(after(failed).ask(5, 1), 60, failed).ask(61, 1).end(106), true},
	} {
		report := CheckWithLateService(&test.run.History)
		if report.has(Stuck) != test.stuck {
			t.Errorf("%s: %v", name, report.Anomalies)
		}
	}
}

func TestFirstOverlap(t *testing.T) {
	s := run(1).lock(1, 3).unlock(2, 3).lease(3, 1, 7).lock(5, 2).lock(9, 3)
	a := Check(&s.History).Anomalies[0]
	if a.From != 5 || a.To != 7 || len(a.Events) != 2 || a.Events[0].Process != 1 || a.Events[1].Process != 2 {
		t.Errorf("want the holds of 1 and 2 from 5 to 7: %+v", a)
	}
}

func TestContendedUntil(t *testing.T) {
	for want, s := range map[time.Duration]*script{
		-1: run(1).lock(1, 1).unlock(2, 1).lock(3, 2).heal(9),
		4:  run(1).lock(1, 1).ask(2, 2).unlock(4, 1).heal(9),
		9:  run(1).lock(1, 1).ask(2, 2).heal(9).unlock(20, 1),
	} {
		if got := Check(&s.History).ContendedUntil; got != want {
			t.Errorf("contended until %v, want %v", got, want)
		}
	}
}

func TestRefused(t *testing.T) {
	granted := history.Event{Count: 1}
	for name, test := range map[string]struct {
		run  *script
		want bool
	}{
		"a later holder":  {run(1).lock(1, 1).write(2, 1).unlock(3, 1).lock(4, 2).send(5, 2).arrive(6, 2, false), true},
		"a former holder": {run(1).lease(1, 1, 3).send(2, 1).lock(4, 2).write(5, 2).arrive(6, 1, false), false},
		"a slow grant": {run(1).ask(1, 1).lock(2, 2).write(3, 2).unlock(4, 2).
			add(5, 1, history.OK, history.Acquire, granted).send(6, 1).arrive(7, 1, false), false},
	} {
		found := Check(&test.run.History).Anomalies
		if slices.ContainsFunc(found, func(a Anomaly) bool { return a.Kind == Refused }) != test.want {
			t.Errorf("%s: %v", name, found)
		}
	}
}

func TestLongestOverlap(t *testing.T) {
	for want, s := range map[time.Duration]*script{
		0: run(1).lock(1, 1).unlock(2, 1).lock(3, 2).end(50),
		7: run(1).lock(1, 1).lock(2, 2).unlock(3, 2).lock(10, 3).unlock(17, 1).end(50),
		2: run(2).lock(1, 1).lock(2, 2).lock(3, 3).unlock(5, 2).end(50),
	} {
		if got := Check(&s.History).LongestOverlap; got != want {
			t.Errorf("%d, want %d", got, want)
		}
	}
}

func TestARivalThatIsKeptOutExercisesMutualExclusion(t *testing.T) {
	for name, c := range map[string]struct {
		run  *script
		want bool
	}{
		"no rival":                {run(1).lock(1, 1).unlock(5, 1), false},
		"refused during the hold": {run(1).lock(1, 1).try(3, 2, history.Fail).unlock(5, 1), true},
		"waiting during the hold": {run(1).lock(1, 1).ask(3, 2).unlock(5, 1).end(6), true},
		"refused after the hold":  {run(1).lock(1, 1).unlock(5, 1).try(7, 2, history.Fail), false},
		"failing with an error":   {run(1).lock(1, 1).try(3, 2, history.Info).unlock(5, 1), false},
		"nobody holds":            {run(1).try(1, 1, history.Fail).try(1, 2, history.Fail), false},
	} {
		report := Check(&c.run.History)
		if got := report.Exercised(Overlap); got != c.want {
			t.Errorf("%s: exercised is %v", name, got)
		}
	}
}
