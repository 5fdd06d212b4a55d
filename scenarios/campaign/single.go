package campaign

import (
	"context"
	"errors"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/internal/trail"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// This file takes a single operation of package runner to a worker, and its result back.

// isSingle reports whether a task is one operation, and not a block of seeds.
func (t task) isSingle() bool {
	return t.Run != nil || t.Record != nil || t.Survey != nil || t.Explore != nil
}

// reply is the result of an operation on its way back.
type reply struct {
	Refused string          `json:",omitempty"` // why it could not be set up
	Err     string          `json:",omitempty"` // why it could not be finished
	Crash   *lockcode.Crash `json:",omitempty"` // that error, if it is one
	died    error           // why the worker gave no reply

	Outcome     *sentOutcome     `json:",omitempty"` // of Run and Explore
	Trail       *trail.Trail     `json:",omitempty"` // of Explore
	Recorded    *runner.Recorded `json:",omitempty"`
	Observation *trial.Result    `json:",omitempty"` // in place of Recorded, if the task is Observed
	Surveyed    runner.Surveyed  `json:",omitzero"`
}

// err is nil if the operation was finished.
func (r *reply) err() error {
	switch {
	case r.died != nil:
		return r.died
	case r.Refused != "":
		return errors.New(r.Refused)
	case r.Crash != nil:
		return r.Crash
	case r.Err != "":
		return errors.New(r.Err)
	}
	return nil
}

// sentOutcome is an Outcome without its error. Its timeline travels as a history.
type sentOutcome struct {
	Outcome runner.Outcome
	History history.History
}

func send(outcome *runner.Outcome) *sentOutcome {
	sent := &sentOutcome{Outcome: *outcome}
	if outcome.Timeline != nil {
		sent.History = *outcome.Timeline.History
	}
	sent.Outcome.Timeline = nil
	sent.Outcome.Err = nil
	return sent
}

func (sent *sentOutcome) receive() *runner.Outcome {
	sent.Outcome.Timeline = checker.NewTimeline(&sent.History)
	return &sent.Outcome
}

// remote is the runner.Remote of a TestBinary.
type remote struct{ binary *TestBinary }

func (r remote) ask(t task) *reply {
	p := r.binary.processes().take(r.binary.Command)
	defer r.binary.pool.keep(p)
	return p.single(context.Background(), t).Reply
}

func (r remote) Run(setup runner.Setup) (*runner.Outcome, error) {
	back := r.ask(task{Implementation: setup.Implementation, Run: &setup})
	if back.Refused != "" {
		return nil, back.err()
	}
	outcome := &runner.Outcome{}
	if back.Outcome != nil {
		outcome = back.Outcome.receive()
	}
	outcome.Err = back.err()
	return outcome, nil
}

func (r remote) Record(setup runner.Setup) (*runner.Recorded, error) {
	back := r.ask(task{Implementation: setup.Implementation, Record: &setup})
	return back.Recorded, back.err()
}

func (r remote) Survey(q runner.SurveyRequest) (runner.Surveyed, error) {
	back := r.ask(task{Implementation: q.Implementation, Survey: &q})
	return back.Surveyed, back.err()
}

func (r remote) Explore(e runner.Exploration) (*runner.Explored, error) {
	back := r.ask(task{Implementation: e.Setup.Implementation, Explore: &e})
	err := back.err()
	if err != nil {
		return nil, err
	}
	return &runner.Explored{Outcome: back.Outcome.receive(), Trail: back.Trail}, nil
}

// performSingle is the worker's side. halt is answer.Halt.
func (p performer) performSingle(locks *runner.Locks, t task) (back *reply, halt bool) {
	setup, err := p.setupOf(locks, t)
	if err != nil {
		return &reply{Refused: err.Error()}, false
	}
	back = &reply{}
	ended := &runner.Outcome{} // only a checked run has more to say than an error
	switch {
	case t.Run != nil:
		ended = p.attempt(setup)
		back.Outcome = send(ended)
	case t.Record != nil:
		back.Recorded, ended.Err = guarded(p, setup, runner.Record, setup)
		if ended.Err == nil && t.Observed != nil {
			back.Observation = trial.Read(&setup, back.Recorded, t.Observed.Stage)
			back.Recorded = nil
		}
	case t.Survey != nil:
		q := *t.Survey
		q.Locks = locks
		back.Surveyed, ended.Err = guarded(p, setup, runner.Survey, q)
	default:
		e := *t.Explore
		e.Setup = setup
		var explored *runner.Explored
		explored, ended.Err = guarded(p, setup, runner.Explore, e)
		if ended.Err == nil {
			ended = explored.Outcome
			back.Outcome = send(ended)
			back.Trail = explored.Trail
		}
	}
	if ended.Err != nil {
		back.Err = ended.Err.Error()
		back.Crash, _ = errors.AsType[*lockcode.Crash](ended.Err)
	}
	return back, halts(setup, ended)
}

// setupOf returns the setup of an operation with the worker's locks, or says why it cannot be run.
func (p performer) setupOf(locks *runner.Locks, t task) (setup runner.Setup, err error) {
	switch {
	case t.Run != nil:
		setup = *t.Run
	case t.Record != nil:
		setup = *t.Record
	case t.Survey != nil:
		setup = t.Survey.Setup()
	default:
		setup = t.Explore.Setup
	}
	setup.Locks = locks
	if t.Observed != nil {
		setup.Scenario, err = p.observedScenario(t)
		if err != nil {
			return setup, err
		}
	}
	return setup, runner.Check(setup)
}
