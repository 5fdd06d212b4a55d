package history

import "time"

// Effect is what a Request left of the keys or nodes that it changed.
type Effect struct {
	Keys []KeyState `json:"keys"`
	// Demoted says that a replaced primary executed it. Its keys are no longer those of the new one.
	Demoted bool `json:"demoted,omitzero"`
}

// KeyState is a key or node right after a write.
type KeyState struct {
	Key string `json:"key"`
	// Aside says that it is none of the header's LockKeys.
	Aside bool `json:"aside,omitzero"`
	// Created says that it did not exist before the write, and Gone that it does not exist after it.
	Created bool `json:"created,omitzero"`
	Gone    bool `json:"gone,omitzero"`
	// Expires is the simulated time at which its TTL ends; 0 = it has none. Leased says that this write set it.
	Expires time.Duration `json:"expires,omitzero"`
	Leased  bool          `json:"leased,omitzero"`
	// Ephemeral says that it ends with the ZooKeeper session.
	Ephemeral bool `json:"ephemeral,omitzero"`
	// Added and Removed are the members that the write has changed in a lock key of a job or a loop. They are escaped as
	// in the query of a URL, and separated by spaces.
	Added   string `json:"added,omitzero"`
	Removed string `json:"removed,omitzero"`
	// Result says that a job which may skip has put new data into its lock key, after work that succeeded.
	Result bool `json:"result,omitzero"`
}

// Traffic is what became of the requests that a machine sent to the lock's servers during a call. A request has failed
// if it got no reply, or an error that a healthy server would not give. An attempt to connect counts as a request.
type Traffic struct {
	// Disturbed says that one of them failed. One that the call merely did not wait for does not count.
	Disturbed bool `json:"disturbed,omitzero"`
	// Unanswered says that one failed and was not repeated with success, or that there was none.
	Unanswered bool `json:"unanswered,omitzero"`
	// Granted is when a job got the reply to its last write before the work that set the TTL of a lock key. It is 0 if
	// there was no such reply.
	Granted time.Duration `json:"granted,omitzero"`
	// Attempts are kept for a hold with neither a deadline nor a loss signal: the failed requests of its acquire, and all
	// that its machine sent from then until its release returned.
	Attempts []Attempt `json:"attempts,omitempty"`
	// Earlier are the failed requests that such a hold's machine had under way in the lease before the acquire.
	Earlier []Attempt `json:"earlier,omitempty"`
}

// Attempt is a request as its client saw it.
type Attempt struct {
	Sent time.Duration `json:"sent"`
	// Ended is when its reply or error came; 0 = never.
	Ended  time.Duration `json:"ended,omitzero"`
	Failed bool          `json:"failed,omitzero"`
	// Dial says that it was an attempt to connect.
	Dial bool `json:"dial,omitzero"`
	// Server is where it went, if the lock has several independent ones.
	Server string `json:"server,omitzero"`
	// OwnKey says of a job's request that it named a key to which its machine had given a TTL.
	OwnKey bool `json:"own_key,omitzero"`
}
