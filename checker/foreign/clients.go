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
	clients    map[*call]string
	assumption string
}

// identifyClients decides which processes are one client.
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
	joined := in.firstJoined(g)
	switch {
	case joined == nil && in.Client == ByWorker:
		in.remark("no process is numbered as the successor of another, so --client worker changes nothing")
	case joined == nil:
	case in.Client != "":
		in.join(g)
	default:
		in.joinIfShared(g, joined)
	}
	return nil
}

// joinIfShared makes each owner a client if one of its processes renews or releases for another. A premature release
// is no such evidence, and only --client lets it end a hold.
func (in *interpretation) joinIfShared(g grouping, joined *call) {
	found := in.findSharing(g)
	for _, c := range found.premature {
		g.clients[c] = processName(c.Process)
	}
	if len(found.premature) > 0 {
		c := found.premature[0]
		in.remark(fmt.Sprintf("%s: process %d does not end this hold, since its own process releases it later; "+
			"--client %s changes that", in.where(c.begin), c.Process, g.kind))
	}
	ask := func(leftOut bool, otherwise func(*Reading)) {
		in.ask(fmt.Sprintf("%s: process %d may share the holds of another process of its %s", in.where(joined.begin),
			joined.Process, g.kind), fmt.Sprintf("pass --client %s if it does, or else --client process", g.kind),
			leftOut, otherwise)
	}
	if found.doubtful > 0 && found.doubtful == len(found.premature) {
		ask(false, func(r *Reading) { r.Client = g.kind })
	}
	certain := slices.ContainsFunc(found.forOthers, (*call).succeeded)
	shares := certain || len(found.forOthers) > 0 && len(found.premature) == 0
	switch {
	case in.joinsProcesses:
		in.join(g)
	case shares && (g.kind == ByOwner || in.AnyoneReleases):
		in.join(g)
		if len(found.premature) == 0 && (!certain || found.toldApart) {
			ask(false, func(r *Reading) { r.Client = ByProcess })
		}
	case shares || in.Reentrant || in.actsAfterAnother(g): // otherwise they could only re-enter the lock
		ask(shares, func(r *Reading) { r.joinsProcesses = true })
	}
}

func (in *interpretation) join(g grouping) {
	for i := range in.calls {
		c := &in.calls[i]
		c.setOwner(g.clients[c])
	}
	in.Header.OwnersAreClients = true
	in.Assumed.withdraw(SeparateClients)
	in.remark(g.assumption + "; --client process changes that")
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
	g := grouping{ByOwner, map[*call]string{}, "the processes that name one owner are one client"}
	owners := map[int]string{}
	for _, c := range in.calls {
		owners[c.Process] = cmp.Or(owners[c.Process], named(c))
	}
	for i, c := range in.calls {
		owners[c.Process] = cmp.Or(named(c), owners[c.Process])
		client := processName(c.Process)
		if owner := owners[c.Process]; owner != "" {
			client = "owner " + visible.Line(owner)
		}
		g.clients[&in.calls[i]] = client
	}
	return g
}

func (in *interpretation) byWorker() grouping {
	workers := in.countWorkers()
	g := grouping{ByWorker, map[*call]string{}, fmt.Sprintf("process N+%d continues process N, as in Jepsen", workers)}
	for i, c := range in.calls {
		client := processName(c.Process)
		if workers > 0 {
			client = "worker " + strconv.Itoa(c.Process%workers)
		}
		g.clients[&in.calls[i]] = client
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
	for i := range in.calls {
		c := &in.calls[i]
		if process, seen := processOf[g.clients[c]]; seen && process != c.Process {
			return c
		}
		processOf[g.clients[c]] = c.Process
	}
	return nil
}

// actsAfterAnother reports whether a process makes any call but an acquire when another of its group has acquired last.
func (in *interpretation) actsAfterAnother(g grouping) bool {
	acquirer := map[string]int{}
	for i := range in.calls {
		c := &in.calls[i]
		process, acquired := acquirer[g.clients[c]]
		if !acquires(c.F) && acquired && process != c.Process {
			return true
		}
		if acquires(c.F) && !c.failed() {
			acquirer[g.clients[c]] = c.Process
		}
	}
	return false
}
