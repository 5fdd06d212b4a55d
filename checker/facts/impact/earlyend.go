package impact

import (
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// EarlyEnd says that a fault made a server end leases before the time that it had guaranteed.
type EarlyEnd struct {
	Time time.Duration
	// By is how much sooner they end.
	By time.Duration
	// Kind is that of the fault. An Untyped history only tells a failover from a removal.
	Kind    history.FaultKind
	Untyped bool
	// RollsBack says that the server can have gone back to an earlier state, in which a hold that has ended still stands.
	RollsBack bool

	spared   bool // it changed no lock key
	confined bool // to one client, as the expiry of a session is
	client   string
}

// Reaches reports whether it shortens the leases of a client machine.
func (e *EarlyEnd) Reaches(client string) bool {
	return e.ReachesAll() || !e.spared && e.client == client
}

// ReachesAll reports whether it shortens the leases of every client.
func (e *EarlyEnd) ReachesAll() bool { return !e.spared && !e.confined }

func (r reader) earlyEnd(e *history.Event) EarlyEnd {
	promoted := e.Command == history.CommandRestart
	end := EarlyEnd{
		Time: e.Time, By: e.Wait, Kind: history.FaultRemove, Untyped: e.Fault == nil, RollsBack: promoted || e.Fault == nil,
		spared: e.Aside, confined: r.isClient(e.Node), client: e.Node,
	}
	if e.Fault != nil {
		end.Kind = e.Fault.Kind
	} else if promoted {
		end.Kind = history.FaultFailOver
	}
	return end
}
