package api_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

func TestHowCasesWaitForThePeriod(t *testing.T) {
	long.ForChange(t)
	type waiting struct{ Period, Exits bool }
	for name, test := range map[string]struct {
		every time.Duration
		keeps bool
		want  waiting
	}{
		"few keep-alives":        {time.Minute, false, waiting{Period: true}},
		"many keep-alives":       {30 * 24 * time.Hour, false, waiting{Period: true, Exits: true}},
		"a session that is kept": {30 * 24 * time.Hour, true, waiting{Exits: true}},
	} {
		job := picklock.Job{ZooKeeper: true, Lease: 10 * time.Second, Longest: time.Second, Every: test.every}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			return func(ctx context.Context) error {
				if _, err := m.ZooKeeper().Create("/job", nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll)); err != nil {
					return err
				}
				if err := m.Work(ctx); test.keeps {
					return err
				}
				return m.ZooKeeper().Delete("/job", -1)
			}, nil
		}
		var got waiting
		if err := json.Unmarshal([]byte(stepsOf(t, job).Survey), &got); err != nil || got != test.want {
			t.Errorf("%s: the survey says %+v (%v), want %+v", name, got, err, test.want)
		}
	}
}

func TestOnlyTheLastStepOfAMachineExits(t *testing.T) {
	entry, err := picklock.Job{
		Lease: time.Second, Longest: time.Second, Concurrent: true,
		New: func(m *picklock.Machine) (func(context.Context) error, error) { return m.Work, nil },
	}.Entry("job")
	if err != nil {
		t.Fatal(err)
	}
	for program, fits := range map[string]bool{
		"c1: [run 1s, run 1s until it works and exit]":           true,
		"c1: [run 1s and exit]":                                  false,
		"c1: [run 1s until it works and exit, run 1s]":           false,
		"c1: [run 1s until it works and exit, repeat]":           false,
		"c1: [run 1s until it works and exit]\n  c1/2: [run 1s]": false,
		"c1: [run 1s]\n  c1/2: [run 1s until it works and exit]": false,
	} {
		s, err := scenarios.ParseFor("s", []byte("name: s\nclients: 1\nprogram:\n  "+program+"\n"), entry, 1, time.Second)
		if err != nil {
			t.Fatal(err)
		}
		if why := s.Misfit(entry.Guarantees); (why == "") != fits {
			t.Errorf("%s: fits is not %v: %s", program, fits, why)
		}
	}
}
