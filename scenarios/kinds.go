package scenarios

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/sim"
)

// withAcquires returns the scenario with each acquire and query changed. Threads are numbered from 0.
func (s *Scenario) withAcquires(change func(thread int, step *Step)) *Scenario {
	varied := *s
	varied.Programs = maps.Clone(s.Programs)
	for thread, name := range ProgramNames(s.Programs) {
		p := s.Programs[name]
		p.Steps = slices.Clone(p.Steps)
		for i := range p.Steps {
			if p.Steps[i].namesKeys() {
				change(thread, &p.Steps[i])
				p.Steps[i].Read = p.Steps[i].Read && p.Steps[i].acquires()
			}
		}
		varied.Programs[name] = p
	}
	return &varied
}

// withKind applies a variation of permits or readers.
func (v Variation) withKind(s *Scenario) (*Scenario, error) {
	if v.Quantity == VaryPermits {
		n, err := strconv.Atoi(v.Value)
		if err != nil || n < 1 || n > impl.MaxPermits {
			return nil, fmt.Errorf("permits=%s: want numbers from 1 to %d", v.Value, impl.MaxPermits)
		}
		varied := *s
		varied.Permits = n
		return &varied, nil
	}
	number, percent := strings.CutSuffix(v.Value, "%")
	share, err := strconv.Atoi(number)
	if err != nil || !percent || share < 0 || share > 100 {
		return nil, fmt.Errorf("readers=%s: want shares from 0%% to 100%%", v.Value)
	}
	if n := len(s.Programs); n*share%100 != 0 {
		return nil, fmt.Errorf("readers=%s: that is no whole number of %d clients; vary clients too", v.Value, n)
	}
	return s.withAcquires(func(thread int, step *Step) { step.Read = 100*thread < share*len(s.Programs) }), nil
}

// The suffixes of the names of the variants that forKind derives.
const (
	readVariant = "-read"
	keysVariant = "-keys"
)

// forKind turns a scenario of the suite into those for this kind of lock. For a mutex that is the scenario itself.
func (l fitting) forKind(s *Scenario) []*Scenario {
	g, all := l.Guarantees, []*Scenario{s}
	if g.Permits < 2 && !g.ReadWrite && g.Keys == 0 || s.Cases != "" {
		return all
	}
	variant := func(suffix string, change func(int, *Step)) {
		v := s.withAcquires(change)
		v.Name, v.Seeds = s.Name+suffix, (s.Seeds+1)/2
		all = append(all, v)
	}
	dedicated := slices.ContainsFunc(s.needs(), func(need requirement) bool { return need.ofKind })
	switch {
	case g.Permits > 1 && (dedicated || s.onlyContends()): // written for two permits
		all[0] = s.withClients(s.Clients+g.Permits-2, s.Programs[Client(s.Clients)])
	case g.Permits > 1:
		s.occupy(g.Permits - 1)
	case !dedicated && s.Warning == "" && s.Threads != SameHandle:
		if g.ReadWrite { // most faults aim at c1
			variant(readVariant, func(thread int, step *Step) { step.Read = thread != 1 })
		}
		if g.Keys > 1 {
			sets := []string{"a ab", "ab a", "ab", "b a"}
			if g.Keys > 2 {
				sets[1] = "ab b a"
			}
			variant(keysVariant, func(thread int, step *Step) { step.Keys = sets[thread%len(sets)] })
		}
	}
	for _, v := range all {
		v.Source, v.Text = v.Name, v.YAML()
	}
	return all
}

// onlyContends reports whether the scenario is plain contention: equal clients of one thread each that repeat a
// program, on any lock and with nothing else going on. More of them fill a semaphore.
func (s *Scenario) onlyContends() bool {
	first := s.Programs[Client(1)]
	differs := slices.ContainsFunc(ProgramNames(s.Programs), func(name string) bool {
		return s.Programs[name].String() != first.String()
	})
	return !differs && first.Rounds == 0 && len(s.Programs) == s.Clients && s.Needs == "" && s.Warning == "" &&
		len(s.Faults)+len(s.Swarm)+len(s.Targets) == 0
}

// occupy adds clients that keep permits taken. The scenario's own clients contend for the last one as for a mutex, so
// every fault meets a semaphore at its limit.
func (s *Scenario) occupy(permits int) {
	hold := min(s.Lease*9/10, s.Until)
	for range permits {
		s.Clients++
		s.Programs[Client(s.Clients)] = Program{Steps: []Step{
			{Verb: Lock, SkipTo: 3},
			{Verb: Work, For: sim.Range{Min: hold * 2 / 3, Max: hold}},
			{Verb: Unlock},
			{Verb: Wait, For: sim.Range{Min: hold / 100, Max: hold / 20}},
		}}
	}
}
