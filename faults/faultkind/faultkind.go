// Package faultkind describes each kind of fault in one row: its syntax, traits, impact and words.
//
// Package faults parses and injects them. The table is separate because the checker reads it too, and must not depend
// on the simulator.
package faultkind

// Row describes a kind of fault. It does not say how the fault is injected.
type Row struct {
	// Name is the fixed words of the syntax, as histories record them.
	Name string
	// Syntax drives the parser and the writer.
	Syntax string
	Traits Trait
	// Needs is what it cannot be injected without.
	Needs Topology
	// NeverOn is where it can be injected but does not occur in production, so that no lock has to survive it.
	NeverOn Topology
	// Swarm is empty for a kind that needs the lock's keys or source lines, or that no lock survives.
	Swarm Swarm

	// Effect and Data decide what the fault can excuse. A kind that only Schedules has neither.
	Effect Effect
	Data   Data
	// Errors are the codes with which Redis refuses commands meanwhile.
	Errors []string

	// Sentence says what happens to the machine. Fault.Describe fills in the braces.
	Sentence string
	// Noun completes "this defect needs".
	Noun string
	// Axis follows "c1's" on the axis of a plot. The default is the quoted name.
	Axis string
	// Band is how the HTML report shades the fault's duration, if at all.
	Band Band
}

// Of returns the row of a faults.Kind, or an empty one if there is no such kind.
func Of[Kind ~int](kind Kind) *Row {
	if kind < 1 || int(kind) > len(Table) {
		return &unlisted
	}
	return &Table[kind-1]
}

// Named returns the row of a history.FaultKind. It is empty for a kind that another tool has recorded.
func Named[Name ~string](name Name) *Row {
	for i := range Table {
		if Table[i].Name == string(name) {
			return &Table[i]
		}
	}
	return &unlisted
}

var unlisted Row

// Has reports whether the kind has one of the traits.
func (r *Row) Has(traits Trait) bool { return r.Traits&traits != 0 }

// Trait is a set of properties of a kind.
type Trait uint

// The traits. Package faults exports some of these values, so append new ones.
const (
	DelaysMessages   Trait = 1 << iota // messages arrive later, also after the heal
	StopsMachine                       // the machine's process ends
	EndsLeases                         // a server drops leases that it has granted
	PicksRequest                       // it hits one request
	PicksReply                         // it hits one reply
	PicksEvent                         // it hits one server push
	BreaksConnection                   // the connection of that message breaks
	ByProgram                          // only the machine's program can carry it out
	OfLink                             // it affects all messages between two machines
	OfServer                           // it happens only to servers
	MayMiss                            // not every lock has what it affects
	Schedules                          // it can happen in a healthy system, so the history has no fault for it
	Restarts                           // a new process replaces the machine's at once
	LosesWrites                        // a server can go back to an earlier state
	OutlastsHeal                       // the heal does not cut its duration short
)

// Topology has the values of faults.Topology.
type Topology uint

// The parts of a topology.
const (
	WithRedis Topology = 1 << iota
	WithZooKeeper
	WithReplicas
	WithCluster
	WithSimulatedClients
	WithSimulatedServer
)

// Effect is what a fault does to the clients that it reaches.
type Effect int

// The effects.
const (
	// Unknown can be any of the others, for any length of time.
	Unknown Effect = iota
	// Freezes stops a client's code, or a part of it such as its timers.
	Freezes
	// SetsClock changes what a clock shows.
	SetsClock
	// Drifts changes the rate of a clock, so that a renewal can come late.
	Drifts
	// Cancels ends the context of a call.
	Cancels
	// Obstructs keeps requests from being served, by a fault of the network, a server or the client's process.
	Obstructs
)

// ChangesClock reports whether the effect is on the reading or the rate of a clock.
func (e Effect) ChangesClock() bool { return e == SetsClock || e == Drifts }

// Data says what a fault that is injected into a server does to its data.
type Data int

// A row must choose one of these, since all but Kept can excuse a wrong result.
const (
	Kept        Data = iota + 1 // it is what the recorded writes have left
	MayChange                   // it can differ from that
	NotTargeted                 // the fault targets a client; if that never made a call, it counts as MayChange
)

// Band is a style of shading.
type Band int

// The bands. A fault of a clock gets its own from its Effect.
const (
	PausedBand Band = iota + 1
	DownBand
	CutBand
	SlowBand
)
