package faults

import (
	"slices"

	"github.com/picklock-dev/picklock/faults/faultkind"
)

// Trait is a set of properties of a kind of fault.
type Trait uint

// The traits.
const (
	DelaysMessages = Trait(faultkind.DelaysMessages) // messages arrive later by By, also after the heal
	StopsMachine   = Trait(faultkind.StopsMachine)   // the machine's process ends
	EndsLeases     = Trait(faultkind.EndsLeases)     // a server drops leases that it has granted

	// Schedules marks what can happen in any healthy system. The history has no fault for it, so it excuses nothing.
	Schedules = Trait(faultkind.Schedules)
)

// Has reports whether the kind has one of the traits.
func (k Kind) Has(traits Trait) bool { return k.row().Has(faultkind.Trait(traits)) }

// StrikesRequest says that the fault picks one request of its Link: the one that its When names.
func (k Kind) StrikesRequest() bool { return k.row().Has(faultkind.PicksRequest) }

// StrikesReply says that the fault picks one reply on its Link: the one to the request that its When names.
func (k Kind) StrikesReply() bool { return k.row().Has(faultkind.PicksReply) }

// StrikesEvent says that the fault picks one message that the server of its Link sends unasked: the event of a watch,
// or a message of a channel. It is the next one once its When has come.
func (k Kind) StrikesEvent() bool { return k.row().Has(faultkind.PicksEvent) }

// SetsClock says that the fault changes what a clock shows.
func (k Kind) SetsClock() bool { return k.row().Effect.ChangesClock() }

// StrikesProgram says that only the program of the machine can carry the fault out: see InjectorOptions.Act.
func (k Kind) StrikesProgram() bool { return k.row().Has(faultkind.ByProgram) }

// Topology is the set of things that faults can be injected into.
type Topology uint

// The parts of a topology.
const (
	WithRedis            = Topology(faultkind.WithRedis)
	WithZooKeeper        = Topology(faultkind.WithZooKeeper)
	WithReplicas         = Topology(faultkind.WithReplicas)
	WithCluster          = Topology(faultkind.WithCluster)          // a Redis Cluster
	WithSimulatedClients = Topology(faultkind.WithSimulatedClients) // as opposed to external programs
	WithSimulatedServer  = Topology(faultkind.WithSimulatedServer)  // as opposed to a real one
)

// Needs returns what the kind cannot be injected without.
func (k Kind) Needs() Topology { return Topology(k.row().Needs) }

// Realistic reports whether the kind, if it can be injected into such a topology, also occurs there in production.
func (k Kind) Realistic(in Topology) bool { return Topology(k.row().NeverOn)&in == 0 }

// MayMiss reports whether the fault aims at something that not every lock has: a renewal, a clean-up, a nested call, a
// server push, a queue, a key with a TTL, or that many preemption points.
func (f Fault) MayMiss() bool {
	if f.Kind == Stall {
		return f.Path == ""
	}
	return f.Kind.row().Has(faultkind.MayMiss) || f.Node == Next || slices.ContainsFunc(f.When, func(t Trigger) bool {
		return t.Call == Renewal || t.Call == CleanUp || t.Call == Reentry || t.Call == InnerRelease || t.Call == Query
	})
}
