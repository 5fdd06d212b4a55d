package foreign

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// The values of Reading.Client.
const (
	ByProcess = "process"
	ByOwner   = "owner"  // the processes that name one owner are its threads
	ByWorker  = "worker" // a process that Jepsen has renumbered keeps its holds
)

// clientLock identifies a client's hold of a lock.
type clientLock struct{ client, lock string }

func (r *Recording) clientOf(c *call) string {
	if r.Header.OwnersAreClients && c.Owner != "" {
		return c.Owner
	}
	return processName(c.Process)
}

func processName(process int) string { return "process " + strconv.Itoa(process) }

// grouping is a way to join several processes into one client.
type grouping struct {
	kind       string
	clients    []string // by call
	assumption string
}

// identifyClients decides which processes are one client. Owners are clients if a process renews or releases what
// another process of its owner has acquired.
func (in *interpretation) identifyClients() error {
	if in.Client == ByProcess || in.Header.OwnersAreClients {
		return nil
	}
	g := in.byOwner()
	if in.Client == ByOwner && !slices.ContainsFunc(in.calls, func(c call) bool { return c.Owner+c.result.Owner != "" }) {
		return errors.New(`no operation has an "owner"`)
	}
	if in.Client == ByWorker || in.Client == "" && in.firstJoined(g) == nil {
		g = in.byWorker()
	}
	joined, sharesHolds := in.firstJoined(g), in.sharesHolds(g)
	switch {
	case joined == nil && in.Client == ByWorker:
		in.remark("no process is numbered as the successor of another, so --client worker changes nothing")
	case joined == nil:
	case in.Client != "", sharesHolds && (g.kind == ByOwner || in.AnyoneReleases):
		for i := range in.calls {
			in.calls[i].setOwner(g.clients[i])
		}
		in.Header.OwnersAreClients = true
		in.Assumed.withdraw(SeparateClients)
		in.remark(g.assumption + "; --client process changes that")
	default:
		in.ask(fmt.Sprintf("%s: process %d may share the holds of another process of its %s", in.where(joined.begin),
			joined.Process, g.kind), fmt.Sprintf("pass --client %s if it does, or else --client process", g.kind),
			sharesHolds, func(r *Reading) { r.Client = g.kind })
	}
	return nil
}

// byOwner gives a call without an owner the one that its process named last, or else the one that it names first. A
// refusal or a query may return the owner that is in the way, so their replies do not count.
func (in *interpretation) byOwner() grouping {
	named := func(c call) string {
		if c.failed() || queries(c.F) {
			return c.Owner
		}
		return cmp.Or(c.Owner, c.result.Owner)
	}
	g := grouping{kind: ByOwner, assumption: "the processes that name one owner are one client"}
	owners := map[int]string{}
	for _, c := range in.calls {
		owners[c.Process] = cmp.Or(owners[c.Process], named(c))
	}
	for _, c := range in.calls {
		owners[c.Process] = cmp.Or(named(c), owners[c.Process])
		client := processName(c.Process)
		if owner := owners[c.Process]; owner != "" {
			client = "owner " + visible.Line(owner)
		}
		g.clients = append(g.clients, client)
	}
	return g
}

func (in *interpretation) byWorker() grouping {
	workers := in.countWorkers()
	g := grouping{kind: ByWorker, assumption: fmt.Sprintf("process N+%d continues process N, as in Jepsen", workers)}
	for _, c := range in.calls {
		client := processName(c.Process)
		if workers > 0 {
			client = "worker " + strconv.Itoa(c.Process%workers)
		}
		g.clients = append(g.clients, client)
	}
	return g
}

// countWorkers returns the lowest number of workers that explains the process numbers, or 0. After a call of unknown
// outcome, Jepsen adds that number to the worker's process.
func (in *interpretation) countWorkers() int {
	first, last := map[int]int{}, map[int]int{} // positions by process
	for i := range in.Events {
		if e := &in.Events[i]; e.ByClient() {
			if _, seen := first[e.Process]; !seen {
				first[e.Process] = i
			}
			last[e.Process] = i
		}
	}
	const maxWorkers = 1000
	processes := slices.Sorted(maps.Keys(first))
	for workers := 2; workers <= maxWorkers && len(processes) > 0; workers++ {
		lacksPredecessor := func(process int) bool {
			if process-workers < processes[0] {
				return false
			}
			end, known := last[process-workers]
			return !known || in.Events[end].Type != history.Info || end > first[process]
		}
		if !slices.ContainsFunc(processes, lacksPredecessor) {
			return workers
		}
	}
	return 0
}

// firstJoined returns the first call that a second process makes for a client, or nil.
func (in *interpretation) firstJoined(g grouping) *call {
	processOf := map[string]int{}
	for i, c := range in.calls {
		if process, seen := processOf[g.clients[i]]; seen && process != c.Process {
			return &in.calls[i]
		}
		processOf[g.clients[i]] = c.Process
	}
	return nil
}

// sharesHolds reports whether a process without a hold renews or releases after another of its group has acquired.
func (in *interpretation) sharesHolds(g grouping) bool {
	count, acquirer := map[int]int{}, map[string]int{}
	for i, c := range in.calls {
		process, acquired := acquirer[g.clients[i]]
		switch {
		case c.failed():
		case acquires(c.F):
			count[c.Process]++
			acquirer[g.clients[i]] = c.Process
		case !c.renews() && c.F != history.Release:
		case count[c.Process] == 0 && acquired && process != c.Process:
			return true
		case c.F == history.Release && c.succeeded():
			count[c.Process] = max(count[c.Process]-1, 0)
		}
	}
	return false
}
