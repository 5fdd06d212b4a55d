package warning_test

import (
	"context"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// heedless polls with a pause, and never looks at its context.
func heedless(pause time.Duration) picklock.Lock {
	return picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		r, life, clock := m.Redis(), m.Environment().Context, m.Environment().Clock
		return picklock.Mutex{
			Lock: func(context.Context) error {
				for life.Err() == nil {
					if r.SetNX(life, "job", m.Name(), time.Second).Val() { // busy-waiting
						break
					}
					if pause > 0 {
						clock.Sleep(pause) // ignores-context
					}
				}
				return life.Err()
			},
			Unlock: func(ctx context.Context) error { return r.Del(ctx, "job").Err() },
		}, nil
	}}
}

func TestWarningsCiteALine(t *testing.T) {
	source, err := os.ReadFile("site_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for name, pause := range map[scenarios.Warning]time.Duration{
		scenarios.BusyWaiting: 0, scenarios.IgnoresContext: time.Second,
	} {
		entry, err := heedless(pause).Entry("heedless")
		if err != nil {
			t.Fatal(err)
		}
		suite := scenarios.Suite(entry, 1, time.Second)
		s := suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Warning == name })]
		for _, trace := range []sim.TraceMode{sim.HashOnly, sim.Full} {
			o, err := runner.Finish(t, runner.Setup{
				Scenario: s, Implementation: entry.Name, Locks: (*runner.Locks)(nil).With(entry), Seed: 1, Trace: trace,
				WorkloadOnly: true,
			})
			if err != nil {
				t.Fatal(err)
			}
			cited := regexp.MustCompile(` site_test\.go:(\d+)\)$`).FindStringSubmatch(o.Warned)
			if cited == nil {
				t.Fatalf("%s cites no line: %q", name, o.Warned)
			}
			if n, _ := strconv.Atoi(cited[1]); !strings.HasSuffix(strings.Split(string(source), "\n")[n-1], string(name)) {
				t.Errorf("%s cites another line: %q", name, o.Warned)
			}
		}
	}
}
