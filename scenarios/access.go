package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/impl"
)

func (s Step) namesKeys() bool  { return s.acquires() || s.Verb == Query }
func (s Step) downgrades() bool { return s.Verb == Downgrade }

// Keys lists the keys that the program names first, with spaces between them. They are those of its handle.
func (p Program) Keys() string {
	if i := slices.IndexFunc(p.Steps, Step.namesKeys); i >= 0 {
		return p.Steps[i].Keys
	}
	return ""
}

// overlap reports whether two lists have a key in common.
func overlap(a, b string) bool {
	return a == b || slices.ContainsFunc(strings.Fields(a), func(key string) bool {
		return slices.Contains(strings.Fields(b), key)
	})
}

func (p Program) checkNamed(i int, _ []int) error {
	if (p.Steps[i].Keys == "") != (p.Keys() == "") {
		return fmt.Errorf("step %d, %s: some calls of the thread name keys, so all must", i+1, p.Steps[i])
	}
	return nil
}

// reads reports whether the section of an acquire is a reader's at step i.
func (p Program) reads(acquire, i int) bool {
	depth := 0
	for _, step := range p.Steps[acquire+1 : i] {
		if depth += step.Verb.row().depth; depth == 0 && step.downgrades() {
			return true
		}
	}
	return p.Steps[acquire].Read
}

// checkAccess reports an acquire that cannot be made inside the open ones.
func (p Program) checkAccess(i int, open []int) error {
	step, reads, writes := p.Steps[i], false, false
	for _, k := range open {
		if around := p.Steps[k].Keys; around == step.Keys {
			reads, writes = reads || p.reads(k, i), writes || !p.reads(k, i)
		} else if overlap(around, step.Keys) {
			return fmt.Errorf("step %d, %s: a nested acquire names the same keys as step %d, or none of them", i+1, step, k+1)
		}
	}
	if reads && !writes && !step.Read {
		return fmt.Errorf("step %d, %s: upgrades are not supported; unlock first", i+1, step)
	}
	return p.checkNamed(i, open)
}

// checkWriter reports a downgrade of anything but a single hold for writing.
func (p Program) checkWriter(i int, open []int) error {
	last := len(open) - 1
	if last < 0 || p.reads(open[last], i) ||
		slices.ContainsFunc(open[:last], func(k int) bool { return p.Steps[k].Keys == p.Steps[open[last]].Keys }) {
		return fmt.Errorf("step %d, %s: want it directly inside the outermost lock of a writer, and once", i+1, p.Steps[i])
	}
	return nil
}

// checkCalls refuses a scenario in which it is undefined whether two holds conflict, or when a hold is over.
func checkCalls(s *Scenario) error {
	named, plain := "", ""
	for _, name := range ProgramNames(s.Programs) {
		machine, _, _ := strings.Cut(name, "/")
		p := s.Programs[name]
		for _, step := range p.Steps {
			switch {
			case step.Lease > s.Lease:
				return fmt.Errorf("program of %s: %s: want at most the scenario's lease of %v", name, step, s.Lease)
			case step.Keys != "" || step.Verb == Gather:
				named = name
			case step.namesKeys():
				plain = name
			}
		}
		if s.Threads == SameHandle && slices.ContainsFunc(p.Steps, Step.acquires) && p.Keys() != s.Programs[machine].Keys() {
			return fmt.Errorf("program of %s: it shares the handle of %s and must name the same keys", name, machine)
		}
	}
	if named != "" && plain != "" {
		return fmt.Errorf("program of %s: %s names keys, so all must; write \"lock on a\"", plain, named)
	}
	return nil
}

// Lacks names the declaration without which a lock cannot run the scenario; "" if it can.
func (s *Scenario) Lacks(g impl.Guarantees) string {
	if s.Permits > 1 && g.Permits < 2 {
		return "Permits"
	}
	g.Permits = cmp.Or(s.Permits, g.Permits)
	for _, name := range ProgramNames(s.Programs) {
		for i := range s.Programs[name].Steps {
			if lacking := s.Programs[name].lacks(i, g); lacking != "" {
				return lacking
			}
		}
	}
	return ""
}

func (p Program) lacks(i int, g impl.Guarantees) string {
	switch step := p.Steps[i]; {
	case step.Read && !g.ReadWrite:
		return "ReadWrite"
	case step.Verb.row().needs.lackedBy(g):
		return step.Verb.row().needs.name
	case len(strings.Fields(step.Keys)) > g.Keys:
		return fmt.Sprintf("Keys: %d", len(strings.Fields(step.Keys)))
	case step.namesKeys() && step.Keys != p.Keys() && !g.KeyPerCall:
		return "KeyPerCall"
	case step.Lease > 0 && !g.LeasePerCall:
		return "LeasePerCall"
	case step.Permits > 1 && !g.PermitsPerCall:
		return "PermitsPerCall"
	case step.Permits > max(g.Permits, 1):
		return fmt.Sprintf("Permits: %d", step.Permits)
	case step.Read && !g.Downgrades && slices.ContainsFunc(p.Steps[:i], func(outer Step) bool {
		return outer.SkipTo > i && !outer.Read && outer.Keys == step.Keys
	}):
		return "Downgrades"
	}
	return ""
}
