package impl

import "time"

// Job is what an application declares of a function that does some work under a lock. The zero value is no job.
type Job struct {
	Longest   time.Duration // of one piece of work
	Every     time.Duration `json:",omitzero"` // for so long a call may keep the next from working
	Stops     bool          `json:",omitzero"` // it cancels the work when it loses the lock
	FailsOpen bool          `json:",omitzero"` // it works without the lock when it cannot ask

	Concurrent bool `json:",omitzero"` // calls of one process may overlap
	// Calls lists the ways to call it, with commas between them. Each is an entry point and its inputs, with spaces.
	Calls     string `json:",omitzero"`
	Invariant bool   `json:",omitzero"` // it has one
	Fenced    bool   `json:",omitzero"` // that must also hold after the loss of a lease
}

// Loop is what an application declares of a leader loop. The zero value is no loop.
type Loop struct {
	Within   time.Duration // some machine does the duty in every such period
	Restarts time.Duration `json:",omitzero"` // so long after its end a new process is started; 0 = never
}

// IsJob reports whether the guarantees are those of a job.
func (g Guarantees) IsJob() bool { return g.Job != Job{} }

// IsLoop reports whether the guarantees are those of a leader loop.
func (g Guarantees) IsLoop() bool { return g.Loop != Loop{} }
