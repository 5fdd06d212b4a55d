package redis

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// timedCommands each block for 10 ms.
var timedCommands = [][]string{{"BLPOP", "q", "0.01"}, {"BZPOPMIN", "z", "0.01"}, {"WAIT", "1", "10"}}

// An idle server notices a timeout at its next cron, so that commands in a row take one period each.
func TestIdleServerTimesOutAtCron(t *testing.T) {
	world(t, sim.Config{Seed: 1}, func(w *sim.World, _, _ *Machine, _ func(string)) {
		client(w, "c1", func(p *sim.Process) {
			r := p.NewDirectClient(sim.DirectConfig{Address: "redis"})
			took := func(command ...string) time.Duration {
				began := w.Now()
				_, err := r.Do(p.Context(), command[0], command[1], command[2])
				if err != nil {
					t.Error(err)
				}
				return (w.Now() - began).Round(10 * time.Millisecond)
			}
			took(timedCommands[0]...)
			for _, command := range timedCommands {
				if got := took(command...); got != cronPeriod {
					t.Errorf("%v takes %v", command, got)
				}
			}
			if got := took("BLPOP", "q", "0.11"); got != 2*cronPeriod {
				t.Errorf("a timeout of 110 ms takes %v", got)
			}
		})
	})
}

func TestRequestEndsOverdueWaits(t *testing.T) {
	for _, command := range timedCommands {
		s := newSimulated(config{now: fixedClock})
		s.send(1, command)
		for _, s.passed = range []time.Duration{10 * time.Millisecond, 11 * time.Millisecond} {
			s.send(2, []string{"PING"})
			if ended := len(s.ports[1].written) > 0; ended != (s.passed > 10*time.Millisecond) {
				t.Errorf("%v, after a request at %v: ended is %v", command, s.passed, ended)
			}
		}
	}
}

// The request that wakes the server comes before the timeouts, so it can still serve an overdue waiter.
func TestOverdueWaiterIsServed(t *testing.T) {
	s := newSimulated(config{now: fixedClock})
	s.send(1, timedCommands[0])
	s.passed = 50 * time.Millisecond
	s.send(2, []string{"RPUSH", "q", "v"})
	if got := s.receive(1); got != "*2\r\n$1\r\nq\r\n$1\r\nv\r\n" {
		t.Errorf("the waiter got %q", got)
	}
}

// A loaded machine can only make the commands slower, so the test has a lower bound alone.
func TestRealTimeoutsWaitForCron(t *testing.T) {
	for _, p := range programs(t) {
		server := startProgram(t, p.path)
		began := time.Now()
		for _, command := range timedCommands {
			ask(server, command...)
		}
		if took := time.Since(began); took < cronPeriod {
			t.Errorf("%s: three timeouts of 10 ms take %v", p.version, took)
		}
	}
}
