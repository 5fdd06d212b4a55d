package timeline

import (
	"fmt"
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/history"
)

// Client is one process, or one owner; see holderOf.
type Client struct {
	Process int
	Node    string
	Owner   string
	isOwner bool
	First   int // position of its first event
	Crashed int // position of its crash, none if it lived
	open    int // its open operation, none between calls
	Holds   []hold
	holdBy  map[[2]int]int // by lock and number, in Holds; nil while they are few
	Machine *machine
}

// machine keeps track of what the clients of one node do while the history is read.
type machine struct {
	Clients  []int       // in order of appearance
	numbered []int       // the same by process, which is the order of the threads in a scenario
	open     []int       // operations that are open right now, ascending; only on a named node
	writes   []int       // write operations in order of their calls
	impacts  impact.List // those that reached it
}

// HolderIn is the client for which a process acts in an event: the process itself, or the owner that the event names.
func (tl *Timeline) HolderIn(e *history.Event) int {
	if c, known := tl.ownerClients[e.Owner]; known {
		return c
	}
	return tl.ClientNumber(e.Process)
}

// holderOf is HolderIn while the history is read: it adds an owner that is new.
func (tl *Timeline) holderOf(process int, e *history.Event) int {
	if !tl.Header.OwnersAreClients || e.Owner == "" {
		return process
	}
	c, known := tl.ownerClients[e.Owner]
	if !known {
		p := tl.Clients[process]
		c = len(tl.Clients)
		tl.ownerClients[e.Owner] = c
		tl.Clients = append(tl.Clients, Client{
			Process: p.Process, Node: p.Node, Machine: p.Machine, First: p.First, Owner: e.Owner, isOwner: true,
			Crashed: none, open: none,
		})
	}
	return c
}

// Caller is the client that made a call.
func (tl *Timeline) Caller(c *keys.Call) int { return tl.ClientNumber(c.Process) }

// ClientNumber finds the client of a process, none if it is not known.
func (tl *Timeline) ClientNumber(process int) int {
	if process < 0 {
		return none
	}
	return *tl.numbers.Of(process) - 1
}

// addClient adds the client of a process that was not known.
func (tl *Timeline) addClient(i int, e *history.Event) int {
	c := len(tl.Clients)
	*tl.numbers.Of(e.Process) = c + 1
	m := tl.machineOf(e.Node)
	m.Clients = append(m.Clients, c)
	at := sort.Search(len(m.numbered), func(k int) bool { return tl.Clients[m.numbered[k]].Process > e.Process })
	m.numbered = slices.Insert(m.numbered, at, c)
	tl.Clients = append(tl.Clients, Client{
		Process: e.Process, Node: e.Node, Machine: m, First: i, Crashed: none, open: none,
	})
	return c
}

// clientOf finds or adds the client of an event.
func (tl *Timeline) clientOf(i int, e *history.Event) int {
	c := tl.ClientNumber(e.Process)
	if c == none {
		c = tl.addClient(i, e)
	}
	if p := &tl.Clients[c]; p.Owner == "" && e.Owner != "" {
		p.Owner = e.Owner
		tl.ByOwner[e.Owner] = append(tl.ByOwner[e.Owner], c)
	}
	return c
}

func (tl *Timeline) machineOf(node string) *machine {
	m := tl.byNode[node]
	if m == nil {
		m = &machine{}
		tl.byNode[node] = m
	}
	return m
}

// Name renders a process as its machine, see ClientName.
func (tl *Timeline) Name(process int) string {
	if c := tl.ClientNumber(process); c != none {
		return tl.ClientName(c)
	}
	return "somebody"
}

// ClientName renders a client as its machine, such as c1. The second thread there is c1/2, as in scenarios, and whoever
// runs after a crash of the machine is c1 (restarted).
func (tl *Timeline) ClientName(c int) string {
	p := &tl.Clients[c]
	if p.isOwner {
		return p.Owner
	}
	if p.Node == "" {
		return fmt.Sprintf("process %d", p.Process)
	}
	thread, restarts, crash := 1, 0, none
	for _, earlier := range tl.byNode[p.Node].numbered {
		if earlier == c {
			break
		}
		thread++
		if at := tl.Clients[earlier].Crashed; at != none && at < p.First {
			thread = 1
			if crash == none || tl.Events[at].Time != tl.Events[crash].Time {
				restarts++
			}
			crash = at
		}
	}
	name := p.Node
	if thread > 1 {
		name = fmt.Sprintf("%s/%d", name, thread)
	}
	switch restarts {
	case 0:
		return name
	case 1:
		return name + " (restarted)"
	}
	return fmt.Sprintf("%s (restarted %d times)", name, restarts)
}

// ClientNames renders several clients, each once.
func (tl *Timeline) ClientNames(clients []int) []string {
	var names []string
	seen := make(map[int]bool, len(clients))
	for _, c := range clients {
		if !seen[c] {
			seen[c] = true
			names = append(names, tl.ClientName(c))
		}
	}
	return names
}
