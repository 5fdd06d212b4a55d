package cause

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
)

// Parts of a signature that name no method or command.
const (
	// Unattributed is the whole signature of a defect whose cause blames no call.
	Unattributed = "unattributed"
	// Invariant begins the signature of an invariant that fails without a recorded race.
	Invariant = "invariant:"
	// EntryMark follows the name of an entry point.
	EntryMark = "()"
	// KeyMark precedes a key.
	KeyMark = " on "

	race, keySeparator = "race", " and "
)

const entrySyntax = `\w[\w.:@/-]*\(\)`

var exactSyntax = regexp.MustCompile(`^(` + Unattributed + `|` + Invariant + `.*|` + entrySyntax + `: ` +
	ConnectFailed + `|(` + entrySyntax + `|job|loop|` + Background + `)(:|:` + commandSyntax + CommandFailed +
	`|:( ` + race + `|` + commandSyntax + `( after` + commandSyntax + `)?)(` + KeyMark + `\S+)?)?)$`)

// IsExactSignature is IsSignature, with entry points, keys, mistakes, and the functions of leaks.
func IsExactSignature(text string) bool {
	text, _ = CutMistake(text)
	return IsSignature(text) || exactSyntax.MatchString(text) || IsLeakSignature(text)
}

// exactSignature adds the entry point and the key to the signature of a job or a loop. A lock has neither: picklock
// calls its methods and chooses its name. The blamed clause may be nil.
func (a *analysis) exactSignature(c Cause, blamed *Clause) string {
	switch {
	case a.header.Function() == "" || len(c.Clauses) == 0 || c.Clauses[0].Fact == Aborted:
		return c.Signature
	case c.Clauses[0].Fact == Broken:
		return strings.TrimSpace(Invariant + " " + gist(c.Clauses[0].Event.Error, a.inputs()))
	case a.raced != nil:
		return a.caller(*cmp.Or(blamed, &c.Clauses[0])) + ": " + race + KeyMark + a.racedPatterns()
	case c.Signature == "":
		return a.caller(c.Clauses...)
	case c.Signature == ConnectFailed:
		if caller := a.caller(c.Clauses...); strings.HasSuffix(caller, EntryMark) {
			return caller + ": " + ConnectFailed
		}
		return ConnectFailed
	}
	method, action, _ := strings.Cut(c.Signature, ": ")
	if method != Background {
		method = cmp.Or(a.caller(*blamed), method)
	}
	if action == "" {
		return method
	} else if blamed.Value != nil && !strings.HasSuffix(action, CommandFailed) {
		action += KeyMark + keyPattern(blamed.Value.Key, a.inputs())
	}
	return method + ": " + action
}

// racedPatterns has every key of a race. Two bugs in one window always show together, and the accepted one must not
// hide the other.
func (a *analysis) racedPatterns() string {
	patterns, inputs := []string(nil), a.inputs()
	for _, key := range a.raced {
		patterns = append(patterns, keyPattern(key, inputs))
	}
	slices.Sort(patterns)
	return strings.Join(slices.Compact(patterns), keySeparator)
}

// ForEachKey divides a signature with several keys into one for each. An entry lists those.
func ForEachKey(signature string) (all []string) {
	caller, keys, found := strings.Cut(signature, ": "+race+KeyMark)
	if !found || strings.Contains(caller, ":") && !strings.HasSuffix(caller, EntryMark) { // a message can be any text
		return []string{signature}
	}
	for key := range strings.SplitSeq(keys, keySeparator) {
		all = append(all, caller+": "+race+KeyMark+key)
	}
	return all
}

// defaultEntry is the entry point of a call that names none.
const defaultEntry = "run"

// caller names the entry point of the first clause that belongs to a call, as "pay()". The default one is "job" or
// "loop". It is "" if no clause belongs to a call.
func (d *Data) caller(clauses ...Clause) string {
	for _, c := range clauses {
		e := c.Event
		if c.Request != nil && c.Request.IsRequest() && c.Request.Op != none {
			e = d.Invocation(c.Request.Op)
		}
		if e == nil || !e.ByClient() {
			continue
		}
		if call := d.Event(e.CallID); e.CallID != 0 && call != nil && call.Value != "" && call.Value != defaultEntry {
			return call.Value + EntryMark
		}
		return d.header.Function()
	}
	return ""
}

// inputs lists those of all calls.
func (d *Data) inputs() (all []string) {
	for i := range d.History.Events {
		if e := &d.History.Events[i]; e.F == history.Acquire && isCall(e) {
			all = append(all, strings.Fields(e.Keys)...)
		}
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	return slices.Compact(all)
}
