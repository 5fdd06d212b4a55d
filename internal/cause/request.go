package cause

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/evidence"
)

// Role is what a request is sent for.
type Role int

// The roles. Extend is a renewal, and Background a request whose purpose is not known.
const (
	Background Role = iota
	Acquire
	Reentry
	CleanUp
	Renewal
	Release
	InnerRelease
)

// IsRequest reports whether a client sent the entry.
func (e *Entry) IsRequest() bool { return e.Kind == evidence.Executed || e.Kind == evidence.Unanswered }

// Commands are those that the entry executed: its script's, or its own.
func (e *Entry) Commands() []evidence.Command {
	if len(e.Nested) > 0 {
		return e.Nested
	}
	return []evidence.Command{e.Command}
}

// Mentions reports whether a request has a key among its arguments, or among those of the commands that it executed.
func (e *Entry) Mentions(key string) bool {
	return slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool { return slices.Contains(c.Args, key) })
}

// runs reports whether the entry executed one of some commands on a key.
func (e *Entry) runs(key string, verbs ...string) bool {
	return slices.ContainsFunc(e.Commands(), func(c evidence.Command) bool {
		return slices.Contains(verbs, Verb(c.Args)) && slices.Contains(c.Args, key)
	})
}

// answered reports whether the reply had reached the client by an instant.
func (e *Entry) answered(by time.Duration) bool { return e.Arrived != 0 && e.Arrived <= by }

// Verb is the name of a command. A script is the same whether it is cached or not.
func Verb(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return strings.Replace(strings.ToUpper(args[0]), "EVALSHA", "EVAL", 1)
}

// Overwrote reports whether a request replaced a value as a whole.
func (v *Version) Overwrote() bool {
	return v.Writer == v.By && v.By.runs(v.Key, "SET", "GETSET", "SETEX", "PSETEX", "SETDATA")
}

// SameClient reports whether two requests are of one thread, or of one machine where a thread is unknown.
func SameClient(a, b *Entry) bool {
	return a.Client == b.Client && (a.Process == b.Process || a.Process == none || b.Process == none)
}

// from reports whether a request is of a process, or at least of its machine where the call is unknown.
func (d *Data) from(e *Entry, process int) bool {
	return e.IsRequest() && (e.Process == process || e.Process == none && e.Client == d.machines[process])
}

// Late reports whether a request was sent by a goroutine that had outlived its call.
func (d *Data) Late(e *Entry) bool {
	r := d.Result(e.Op)
	return r != nil && r.Index <= e.SentAfter && !e.Direct
}

// requests are those that a call sent before it returned.
func (d *Data) requests(op int) []*Entry {
	return slices.DeleteFunc(slices.Clone(d.byCall[op]), d.Late)
}

func last(entries []*Entry) *Entry {
	if len(entries) == 0 {
		return nil
	}
	return entries[len(entries)-1]
}

// role tells what a request was sent for.
func (d *Data) role(e *Entry) Role {
	if e.Op == none {
		return Background
	}
	call := d.Invocation(e.Op)
	deletes := len(e.Versions) > 0 && !slices.ContainsFunc(e.Versions, (*Version).Exists)
	switch late := d.Late(e); {
	case call.F == history.IsLocked, call.F == history.IsHeld:
		return Background
	case call.F == history.Release:
		return Release
	case call.F == history.Extend, late && d.succeeded(e.Op) && (d.tl.Header.Renews || !deletes):
		return Renewal
	case late:
		return CleanUp
	case d.succeeded(e.Op) && d.Result(e.Op).Count > 1:
		return Reentry
	}
	return Acquire
}

// before is the request that the same call had sent to the same server before; nil if there is none.
func (d *Data) before(e *Entry) (found *Entry) {
	for _, other := range d.byCall[e.Op] {
		if e.Op != none && other.Sent < e.Sent && other.Server == e.Server && (found == nil || other.Sent >= found.Sent) &&
			!strings.HasPrefix(other.Reply, "NOSCRIPT") {
			found = other
		}
	}
	return found
}

// decidingRead is the read of a key on which a request acted; nil if there is none.
func (d *Data) decidingRead(e *Entry, key string) *Entry {
	read := d.before(e)
	if read == nil || read.Kind != evidence.Executed || len(read.Versions) > 0 || !read.Mentions(key) {
		return nil
	}
	return read
}

// word matches a part of a string value that may be an owner's token.
var word = regexp.MustCompile(`[^\s",{}|]+`)

// tokens lists what can name an owner in a value: the value or its words, members, and in a hash the fields' values, or
// their names where those are counts.
func (v *Version) tokens() []string {
	if !v.Value.Collection {
		return append(word.FindAllString(v.Value.Data, -1), v.Value.Data)
	}
	tokens := v.members()
	for i, item := range strings.Fields(v.Value.Data[1 : len(v.Value.Data)-1]) {
		if value := strings.TrimPrefix(item[len(tokens[i]):], "="); value != "" && !isNumber(value) {
			tokens[i] = value
		}
	}
	return tokens
}

func isNumber(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}

// carries reports whether a request presents the token that the writer of a value had sent, without its client having
// read that from the server.
func (d *Data) carries(e *Entry, v *Version) bool {
	if d.Log.WritesOnly && !v.Value.Collection {
		return false // the reads that may have taught it the token are not on record
	}
	tokens := v.tokens()
	return slices.ContainsFunc(e.Args, func(arg string) bool {
		return arg != v.Key && !isNumber(arg) && slices.Contains(tokens, arg) &&
			slices.ContainsFunc(v.Writer.Args, func(sent string) bool {
				return sent == arg || sent == v.Value.Data
			}) &&
			!slices.ContainsFunc(d.Entries[min(v.Writer.Number, e.Number):e.Number], func(read *Entry) bool {
				return read.Client == e.Client && read.Time <= e.Sent && strings.Contains(read.Reply, arg) &&
					!slices.Contains(read.Args, arg)
			})
	})
}
