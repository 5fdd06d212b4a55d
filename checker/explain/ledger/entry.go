package ledger

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// Entry is an entry of the evidence with its call.
type Entry struct {
	*evidence.Entry

	Number int
	// Op is its call's place among the calls of the history. It and Process are None if unknown.
	Op, Process int
	Versions    []*Version
}

// IsRequest reports whether a client sent the entry.
func (e *Entry) IsRequest() bool { return e.Kind == evidence.Executed || e.Kind == evidence.Unanswered }

// Commands are those that the entry executed: its script's, or its own.
func (e *Entry) Commands() []evidence.Command {
	if len(e.Nested) > 0 {
		return e.Nested
	}
	return []evidence.Command{e.Command}
}

// Mentions reports whether a key is among the arguments of the commands that a request executed.
func (e *Entry) Mentions(key string) bool {
	return slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool { return slices.Contains(c.Args, key) })
}

// Addresses is Mentions, but also true if a script was given the key and did not use it.
func (e *Entry) Addresses(key string) bool { return slices.Contains(e.Args, key) || e.Mentions(key) }

// Runs reports whether the entry executed one of some commands on a key.
func (e *Entry) Runs(key string, verbs ...string) bool {
	return slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
		return slices.Contains(verbs, Verb(c.Args)) && slices.Contains(c.Args, key)
	})
}

// OnlyReads reports whether the server executed a request that cannot change data. A script always can.
func (e *Entry) OnlyReads() bool {
	return e.Kind == evidence.Executed && e.Error == "" && !e.Writes && e.Nested == nil && Verb(e.Args) != "EVAL"
}

// Answered reports whether the reply had reached the client by an instant.
func (e *Entry) Answered(by time.Duration) bool { return e.Arrived != 0 && e.Arrived <= by }

// Rejected reports whether the server's reply is an error. ZooKeeper also has error codes for two normal answers: that
// the node to create exists, and that the node to look for does not.
func (e *Entry) Rejected() bool {
	return e.Error != "" && e.Error != "NodeExists" && (e.Error != "NoNode" || Verb(e.Args) != "EXISTS")
}

// Failed reports whether the client had got an error for the request by an instant: as the reply, or from its
// connection.
func (e *Entry) Failed(by time.Duration) bool {
	return e.Rejected() && e.Answered(by) || e.Arrived == 0 && e.Reset != 0 && e.Reset <= by
}

// Uncached reports whether Redis did not know the script that the request named. Clients then send it in full.
func (e *Entry) Uncached() bool { return e.Error == "NOSCRIPT" }

// Listens reports whether a request asked to be told of a change: by a watch, a subscription or a blocking command.
func (e *Entry) Listens() bool { return e.IsRequest() && len(e.Topics) > 0 }

// Lists reports whether a request listed the children of a node.
func (e *Entry) Lists() bool { return strings.HasPrefix(Verb(e.Args), "GETCHILDREN") }

// AbsoluteExpiry reports whether a request gave an expiry as an instant, and not as a TTL.
func (e *Entry) AbsoluteExpiry() bool { return slices.ContainsFunc(e.Commands(), isAbsoluteExpiry) }

// isAbsoluteExpiry reports whether a command gives an expiry as an instant.
func isAbsoluteExpiry(c evidence.Command) bool {
	return strings.HasSuffix(Verb(c.Args), "EXPIREAT") || slices.ContainsFunc(c.Args, func(arg string) bool {
		return strings.EqualFold(arg, "PXAT") || strings.EqualFold(arg, "EXAT")
	})
}

// Verb is the name of a command. A script is the same whether it is cached or not.
func Verb(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return strings.Replace(strings.ToUpper(args[0]), "EVALSHA", "EVAL", 1)
}

// SameClient reports whether two requests are of one thread, or of one machine where a thread is unknown.
func SameClient(a, b *Entry) bool {
	return a.Client == b.Client && (a.Process == b.Process || a.Process == None || b.Process == None)
}

// Last is the last of some entries; nil if there are none.
func Last(entries []*Entry) *Entry {
	if len(entries) == 0 {
		return nil
	}
	return entries[len(entries)-1]
}

// Watches reports whether a request asked ZooKeeper for a watch. It gets none on a node that is gone.
func (e *Entry) Watches() bool { return e.Listens() || len(e.Args) == 3 && e.Args[2] == "watch" }

// Names reports whether a member stems from the arguments of a request: it is one, or a script has built it from one.
func (e *Entry) Names(member string) bool {
	const shortest = 4 // a shorter argument, such as a count, is part of a member by chance
	return slices.ContainsFunc(e.Args, func(arg string) bool {
		return strings.Contains(arg, member) || len(arg) >= shortest && strings.Contains(member, arg)
	})
}

// Written is the version of a key that the entry made; nil if it made none.
func (e *Entry) Written(key string) *Version {
	if i := slices.IndexFunc(e.Versions, func(v *Version) bool { return v.Key == key }); i >= 0 {
		return e.Versions[i]
	}
	return nil
}
