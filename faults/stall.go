package faults

import (
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

var sourceLine = regexp.MustCompile(`^[^#\s]\S{0,200}:[1-9]\d{0,6}$`)

// numberedSite lets a scenario pick a preemption point without knowing the lock.
var numberedSite = number("#N", "", ordinal, countField)

// site is where a goroutine is stalled: a source line, or the N-th distinct preemption point that the machine reaches.
var site = clause{
	syntax: "before FILE:LINE|site #N",
	read: func(p *parser, f *Fault) {
		p.want("before")
		if _, numbered := p.accept("site"); numbered {
			numberedSite.read(p, f)
			return
		}
		if f.Path = p.token().text; !sourceLine.MatchString(f.Path) {
			p.reject("a source line such as lock.go:45")
		}
		p.advance()
	},
	write: func(w *writer, t Template) {
		if t.low.Path != "" {
			w.add("before", t.low.Path)
			return
		}
		w.add("before", "site")
		numberedSite.write(w, t)
	},
}

func (f Fault) site() string {
	return either(f.Path != "", f.Path, fmt.Sprintf("preemption point %d", f.Count))
}

// stalls are the Stall faults of one machine. Its goroutines consult them, so they have a mutex.
type stalls struct {
	mutex  sync.Mutex
	active []*stall
}

type stall struct {
	*armedFault
	reached []string // preemption points since its trigger, until it has picked one
}

// beginStall makes a machine stall at the fault's site from now until the heal.
func (i *Injector) beginStall(a *armedFault) {
	node := i.world.Node(i.resolve(a.Node))
	if node == nil {
		return
	}
	i.finish(a)
	s := i.stalls[node]
	if s == nil {
		s = &stalls{}
		i.stalls[node] = s
		node.Preempt(func(site string) time.Duration { return i.stallAt(node, s, site) })
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.active = append(s.active, &stall{armedFault: a})
}

// stallAt says for how long the calling goroutine stalls at a preemption point.
func (i *Injector) stallAt(node *sim.Node, s *stalls, site string) (span time.Duration) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, f := range s.active {
		if f.Path == "" && !slices.Contains(f.reached, site) {
			if f.reached = append(f.reached, site); int64(len(f.reached)) == f.Count {
				f.Path, f.Count = site, 0
			}
		}
		if f.Path == site && span == 0 && !i.healed {
			span = f.For
			node.Process().Do(0, func() {
				i.tell(f.armedFault, node.Name())
				i.reached(InStall, node.Name())
			})
		}
	}
	return span
}
