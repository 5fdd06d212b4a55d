package lockkeys

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
)

// Program is what its user has declared of a job or a loop.
type Program struct {
	Lease time.Duration
	// Calls has one empty call if there are no entry points.
	Calls []string
	// Repeats says that a call returns, and that the next one has work to do again.
	Repeats bool
}

// finder joins the experiments for all calls.
type finder struct {
	Program
	Set

	lab Lab
}

// Find makes the experiments. The result has no locks unless each call that works has one. A call that never works
// gets none of its own.
func Find(lab Lab, p Program) Set {
	f := &finder{p, Set{data: map[string]bool{}}, lab}
	var working []*experiment
	var patterns []string
	for i, call := range p.Calls {
		x := f.observe(Setting{Call: call})
		if !x.Works && i > 0 { // a refund has nothing to do before the payment
			x = f.observe(Setting{Call: call, Later: true})
		}
		if patterns = append(patterns, x.Declared...); x.Works {
			working = append(working, x)
			f.Candidates = append(f.Candidates, names(x.Keys, func(k Key) bool { return k.Written })...)
		}
	}
	if patterns != nil {
		f.declare(patterns, working)
	} else if slices.ContainsFunc(working, func(x *experiment) bool { return !f.prove(x) }) {
		f.Locks, f.Names = nil, nil
	}
	for _, name := range f.Names { // one call may only pass by the lock of another
		delete(f.data, name)
	}
	f.Works, f.Names, f.Candidates = working != nil, sorted(f.Names), sorted(f.Candidates)
	return f.Set
}

func sorted(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

func (f *finder) observe(s Setting) *experiment {
	return &experiment{f.lab.Observe(s), f.lab, s, f.Lease}
}

func (f *finder) declare(patterns []string, working []*experiment) {
	for _, text := range sorted(patterns) {
		lock, before := Lock{Pattern: Glob(text), Basis: Declared}, len(f.Names)
		for _, x := range working {
			for _, k := range x.Keys {
				if lock.Matches(k.Name) {
					f.Names = append(f.Names, k.Name)
					if leased := (Lock{lock.Pattern, Declared, k.TTL}); !slices.Contains(f.Locks, leased) {
						f.Locks = append(f.Locks, leased) // one pattern can stand for locks with different leases
					}
				}
			}
		}
		if len(f.Names) == before {
			f.Locks, f.Unmatched = append(f.Locks, lock), text
		}
	}
	if !slices.ContainsFunc(working, func(x *experiment) bool {
		written := names(x.Keys, func(k Key) bool { return k.Written || k.AtWork })
		return written != nil && !slices.ContainsFunc(written, f.Has)
	}) {
		f.Unmatched = ""
	}
}

// prove adds the locks of one call, and reports whether it has any.
func (f *finder) prove(x *experiment) bool {
	first, basis := x.prove()
	y := f.vary(x.setting)
	second := first
	renamed := func(name string) bool { k := y.key(name); return k.Name == "" || k.Foreign }
	if y.Works && (first == nil || slices.ContainsFunc(first, renamed)) {
		again, otherBasis := y.prove()
		if second = again; first == nil {
			x, y, first, basis = y, x, again, otherBasis
		}
	}
	f.Names = append(f.Names, first...)
	var varying []string // data whose name changes too
	for _, k := range slices.Concat(x.Keys, y.Keys) {
		isLock := func(name string) bool { return keys.Place(name) == keys.Place(k.Name) }
		switch {
		case k.Foreign || slices.ContainsFunc(first, isLock) || slices.ContainsFunc(second, isLock):
		case x.key(k.Name).Name == y.key(k.Name).Name || !y.Works:
			f.data[k.Name] = true
		default:
			varying = append(varying, k.Name)
		}
	}
	for i, name := range first {
		pattern := generalize(name, name)
		if len(second) == len(first) {
			pattern = generalize(name, second[i])
		}
		if slices.ContainsFunc(varying, pattern.Matches) {
			pattern = Pattern{Text: name}
		}
		f.add(Lock{pattern, basis, x.key(name).TTL})
	}
	return first != nil
}

// vary observes a call under other circumstances, to see which parts of its keys change.
func (f *finder) vary(s Setting) *experiment {
	if s.Varied = true; f.Repeats && !s.Later {
		if y := f.observe(Setting{Call: s.Call, Varied: true, Later: true}); y.Works {
			return y
		}
	}
	return f.observe(s)
}
