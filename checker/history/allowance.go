package history

import "time"

// Allowance is the F of an event (ProcessFault) that adds to the liveness bound. Command is its cause, and Wait its
// length.
const Allowance = "allowance"

// The causes of allowances.
const (
	AllowTimeout   = "timeout"        // a read on a half-open connection has a long timeout
	AllowBackOff   = "backoff"        // a client library slept before a retry
	AllowSetBack   = "clock-set-back" // a server's clock was set back, so its leases last longer
	AllowOverdue   = "overdue"        // a delayed ZooKeeper message can arrive after the heal
	AllowRecovery  = "recovery"       // the lock states how long its client needs to recover
	AllowPolling   = "polling"        // a waiter polls slowly, where the grace is shorter than the lease
	AllowHandshake = "handshake"      // a ZooKeeper client may wait for a lost handshake
	AllowElection  = "election"       // a ZooKeeper ensemble had no leader yet
	// AllowRetransmission lasts until TCP has resent what a cut or a loss held back before the heal.
	AllowRetransmission = "retransmission"
	// AllowPacketLoss takes the place of Healed if packet loss outlasts the heal. Its length is in Header.Resends.
	AllowPacketLoss = "packet-loss"
)

// Checks says how the run that recorded a history checked it.
type Checks struct {
	// Grace is the liveness bound without allowances.
	Grace time.Duration `json:"grace"`
	// StuckAfter is for how long a client of a measurement must wait in vain to be stuck; 0 = Grace.
	StuckAfter time.Duration `json:"stuck_after,omitzero"`
	// OpenFor is for how long after the workload the calls with Event.Endless stayed open, at least; 0 = not recorded.
	OpenFor time.Duration `json:"open_for,omitzero"`
	// Margin is by how much a lease may end early; 0 = the default.
	Margin time.Duration `json:"margin,omitzero"`

	Reentrant    bool `json:"reentrant,omitzero"`
	Fenced       bool `json:"fenced,omitzero"`
	Leased       bool `json:"leased,omitzero"`
	Fair         bool `json:"fair,omitzero"`
	NotifiesLoss bool `json:"notifies_loss,omitzero"`
	// SessionLease says that holds rest on a key whose lease is older than they are, as on a session.
	SessionLease bool `json:"session_lease,omitzero"`
	// Works says that the job has worked, or the loop has led, in a run without faults.
	Works bool `json:"works,omitzero"`
	// SharedSessions says that threads share a ZooKeeper session, and that nothing tells whose place a node is.
	SharedSessions bool `json:"shared_sessions,omitzero"`
	// Effects says that every write of a client is a Request with its Effect, as for a user-supplied lock on Redis.
	// It is false for a lock that keeps its state in connections instead.
	Effects bool `json:"effects,omitzero"`
	// Traffic says that, in a run with faults, a call without Event.Traffic sent requests and got all their replies.
	Traffic bool `json:"traffic,omitzero"`
	// Servers is the number of independent servers, if there are several and the run records their Traffic.
	Servers int `json:"servers,omitzero"`
	// FailsOpen says that the caller is declared to go on without the lock when the server does not answer.
	FailsOpen bool `json:"fails_open,omitzero"`
	// Nodes is Effects for a job or a loop on ZooKeeper. The end of a session has the nodes that it removed as its Effect.
	Nodes bool `json:"nodes,omitzero"`
	// NoLockKey says that the lock keys of a job or a loop were neither declared nor proved.
	NoLockKey bool `json:"no_lock_key,omitzero"`
	// AsDeployed says that the clients assumed no deadline, as in the table of "picklock compare", which excuses nothing.
	AsDeployed bool `json:"as_deployed,omitzero"`
	// Unexcused says that the run is a measurement: the clients assumed no deadline, and the checker excuses nothing.
	Unexcused bool `json:"unexcused,omitzero"`
	// OnlyExclusion says that mutual exclusion is the only property to check.
	OnlyExclusion bool `json:"only_exclusion,omitzero"`
	// LongestLease is that of a further lock of a job or a loop, if it is longer than the lease of the header.
	LongestLease time.Duration `json:"longest_lease,omitzero"`
}

// Excuses reports whether the checker applies its limitations to the history. It does not to a measurement's.
func (h *Header) Excuses() bool { return h.Checks == nil || !h.Checks.Unexcused }

// HelpsHolders reports whether the clients may have assumed deadlines, as in a gate. They have not in a measurement or
// in the table of "picklock compare".
func (h *Header) HelpsHolders() bool { return h.Excuses() && (h.Checks == nil || !h.Checks.AsDeployed) }

// HasTableResults reports whether the history is that of a lock in a sweep or an envelope, which have the five results
// of the table of "picklock compare".
func (h *Header) HasTableResults() bool {
	return !h.Excuses() && h.Function() == ""
}
