package history

import (
	"time"

	"github.com/picklock-dev/picklock/faults/faultkind"
)

// Fault describes an injected fault. The machine that it was injected into is the Node of its event.
type Fault struct {
	// Kind is the words that begin the fault in a scenario, such as "pause" or "clock step".
	Kind FaultKind `json:"kind"`
	// For is how long the fault lasts, unless the heal comes first.
	For time.Duration `json:"for,omitzero"`
	// By is the added latency, or the size of a clock's step or offset.
	By time.Duration `json:"by,omitzero"`
	// From and To are the ends of the affected link.
	From string `json:"from,omitzero"`
	To   string `json:"to,omitzero"`
	// Silent says that peers got no connection reset.
	Silent bool `json:"silent,omitzero"`
	// Kept says of a failover whether the new primary was given every write.
	Kept *bool `json:"kept,omitzero"`
}

// FaultKind names a kind of fault.
type FaultKind string

// The kinds of faults that checkers tell apart. A history may have others.
const (
	FaultPause         FaultKind = "pause"
	FaultStall         FaultKind = "stall"
	FaultStarveTimers  FaultKind = "starve timers"
	FaultReorderTimers FaultKind = "reorder timers"
	FaultClockStep     FaultKind = "clock step"
	FaultClockOffset   FaultKind = "clock offset"
	FaultClockDrift    FaultKind = "clock drift"
	FaultClockJitter   FaultKind = "clock jitter"
	FaultClockUnit     FaultKind = "clock unit"
	FaultLoseRequest   FaultKind = "lose request"
	FaultLoseReply     FaultKind = "lose reply"
	FaultCancelCall    FaultKind = "cancel call"
	FaultCancelCaller  FaultKind = "cancel caller"
	FaultExpireSession FaultKind = "expire session"
	FaultRemove        FaultKind = "remove"
	FaultEvict         FaultKind = "evict"
	FaultRestart       FaultKind = "restart"
	FaultDown          FaultKind = "down"
	FaultCut           FaultKind = "cut"
	FaultDrop          FaultKind = "drop"
	FaultSlow          FaultKind = "slow"
	FaultLoading       FaultKind = "loading"
	FaultBusy          FaultKind = "busy"
	FaultOutOfMemory   FaultKind = "oom"
	FaultFailOver      FaultKind = "fail over"
	FaultNoReplicas    FaultKind = "noreplicas"
	FaultMisconf       FaultKind = "misconf"
	FaultClusterDown   FaultKind = "clusterdown"

	// FaultStaleSession is only ever the cause of a LeaseClock: ZooKeeper's leader has expired a session that another
	// server still answered.
	FaultStaleSession FaultKind = "stale session"
)

// SetsClock reports whether the fault changes what a clock shows.
func (k FaultKind) SetsClock() bool { return faultkind.Named(k).Effect.ChangesClock() }
