package repair

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Clues are facts of a run that its defect's name does not tell, and that decide which repair it needs.
type Clues struct {
	// NoTTL says that a lock key without a TTL, or a persistent node, existed at the violation.
	NoTTL bool `json:"no_ttl,omitempty"`
	// Taken says that a thread had replaced or deleted the lock key of another by then.
	Taken bool `json:"taken,omitempty"`
	// OnlyTTL says that the blamed request changed the TTL of a key, and not its value.
	OnlyTTL bool `json:"only_ttl,omitempty"`
	// Stopped says that a loop of the violation had been told to stop.
	Stopped bool `json:"stopped,omitempty"`
	// OneQueue says that the node which an acquire has overlooked shared its queue with one of another machine.
	OneQueue bool `json:"one_queue,omitempty"`
	// Fenced says that the job declares that option.
	Fenced bool `json:"fenced,omitempty"`
	// Disconnected says that the client had lost its connection.
	Disconnected bool `json:"disconnected,omitempty"`
	// LocalError is the kind of error in which its calls ended without a request.
	LocalError string `json:"local_error,omitempty"`
}

// CluesOf reads them from the ledger, and from the facts of the violation's cause.
func CluesOf(data *cause.Data, v checker.Violation, facts []cause.Clause) Clues {
	at, job := cause.StateTime(v), data.History.Header.Job
	endless := func(key *ledger.Version) bool {
		return data.MayBeLock(key) && !data.Directories[key.Key] && key.Value.Deadline == 0 && !key.Value.Ephemeral
	}
	taken := func(key *ledger.Version) bool {
		old := key.Previous
		return old.Exists() && data.MayBeLock(old) && (!key.Exists() || key.Writer == key.By) &&
			(old.Writer.Client != key.By.Client || old.Writer.Process != key.By.Process)
	}
	f := cause.Facts{Data: data, Clauses: facts}
	return Clues{
		Disconnected: f.LostItsConnection(), LocalError: localError(f),
		NoTTL: slices.ContainsFunc(data.State(at), endless),
		Taken: slices.ContainsFunc(data.Entries, func(e *ledger.Entry) bool {
			return e.IsRequest() && e.Time <= at && slices.ContainsFunc(e.Versions, taken)
		}),
		OnlyTTL: slices.ContainsFunc(facts, func(c cause.Clause) bool {
			return c.Fact == cause.Changed && c.Value.Writer != c.Value.By
		}),
		Stopped: data.LastEvent(at, func(e *history.Event) bool {
			return e.F == history.Stop && slices.Contains(v.Processes, e.Process)
		}) != nil,
		OneQueue: slices.ContainsFunc(facts, func(c cause.Clause) bool {
			return c.Fact == cause.Present && c.Value.IsNode() &&
				slices.ContainsFunc(data.State(at), func(v *ledger.Version) bool {
					return keys.Place(v.Key) == keys.Place(c.Value.Key) && v.Writer.Client != c.Value.Writer.Client
				})
		}),
		Fenced: job != nil && job.Fenced,
	}
}

// localError is the error in which the calls of a client ended without a request; "" if they did not.
func localError(f cause.Facts) string {
	for _, c := range f.Clauses {
		if (c.Fact == cause.Faulted || c.Fact == cause.FailedAgain) && f.Has(cause.Silent) {
			return lockcode.KindOf(c.Event.Error)
		}
	}
	return ""
}
