package declared

import (
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Options is the behavior that follows from what a job declares. The stages read this, and not the declaration.
type Options struct {
	// Calls has one empty call if none is declared.
	Calls []string
	// Names are the declared options of a handler, as a result lists them.
	Names []string
	// Concurrent says that a process makes several calls at once, and Invariant that one is evaluated after them.
	Concurrent, Invariant bool
	// MaySkip says that a call can have nothing to do, as for an order that is paid.
	MaySkip bool
	// Remembers says that what a call does can depend on earlier calls. Of any other job, every call Repeats the work.
	Remembers, Repeats bool
}

// declaration has the fields of impl.Job, which is in a higher layer.
type declaration = struct {
	Longest    time.Duration
	Every      time.Duration `json:",omitzero"`
	Stops      bool          `json:",omitzero"`
	FailsOpen  bool          `json:",omitzero"`
	Concurrent bool          `json:",omitzero"`
	Calls      string        `json:",omitzero"`
	Invariant  bool          `json:",omitzero"`
	Fenced     bool          `json:",omitzero"`
}

// OptionsOf derives them. The job of a lock or a loop is the zero value.
func OptionsOf(job declaration) Options {
	o := Options{Calls: Calls(job.Calls), Concurrent: job.Concurrent, Invariant: job.Invariant}
	for _, option := range []struct {
		name              string
		declared, maySkip bool
	}{
		{name: "concurrent", declared: job.Concurrent},
		{name: quantity.Plural(len(o.Calls), "call"), declared: job.Calls != "", maySkip: true},
		{name: "invariant", declared: job.Invariant, maySkip: true},
		{name: "fenced", declared: job.Fenced},
	} {
		if option.declared {
			o.Names, o.MaySkip = append(o.Names, option.name), o.MaySkip || option.maySkip
		}
	}
	o.Remembers = o.MaySkip || job.Every > 0
	o.Repeats = job.Longest > 0 && !o.Remembers
	return o
}
