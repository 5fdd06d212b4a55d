package cause

import (
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Parts of a signature.
const (
	Background    = "background"     // the method of a request for which no call waited
	CommandFailed = " failed"        // follows a command that got an error, or no reply in time
	ConnectFailed = "connect failed" // a whole signature: no command was sent
	FatalError    = "error:"         // precedes the kind of a panic or an exception
)

const (
	methodSyntax  = `((Try)?R?Lock|R?Unlock|Extend|IsLocked|IsHeld|job|loop|` + Background + `)`
	commandSyntax = ` [A-Z][A-Z0-9._ -]*`
)

var signatureSyntax = regexp.MustCompile(`^(` + ConnectFailed + `|` + FatalError + `.*|` + methodSyntax +
	`(:|:` + commandSyntax + `( after` + commandSyntax + `|` + CommandFailed + `)?)?)$`)

// IsSignature reports whether a text has the form of a signature, or is a method with its colon.
func IsSignature(text string) bool { return signatureSyntax.MatchString(text) }

// signature is the method of a clause. For a write it adds the command, and the read on which that acted. If the clause
// is that a request failed, it adds that command. Other clauses have none, since a fault can stop a call anywhere.
func (d *Data) signature(c *Clause) string {
	if c.Fact == Aborted && c.Event.Command == lockcode.Panic {
		return strings.TrimSpace(FatalError + " " + lockcode.KindOf(c.Event.Error))
	}
	e, method := c.Request, Background
	switch {
	case c.Fact == Overdue: // every way to acquire lacks the deadline
		return ""
	case e != nil && e.IsRequest() && !d.InBackground(e):
		method = ledger.Method(d.Invocation(e.Op), d.Log)
	case e == nil && c.Event != nil && d.Op(c.Event) != none:
		return ledger.Method(d.Invocation(d.Op(c.Event)), d.Log)
	case c.Fact == NotOwner:
		return ledger.Method(c.Event, d.Log)
	case e == nil || !e.IsRequest():
		return ""
	}
	if len(e.Versions) == 0 || c.Value == nil {
		return d.withFailure(method, c)
	}
	signature := method + ": " + ledger.Verb(e.Args)
	if c.Fact != Deleted && c.Fact != Changed {
		return signature
	}
	for before := d.Before(e); before != nil && slices.Equal(before.Args, e.Args); before = d.Before(e) {
		e = before // a resent request acts on the same read
	}
	if read := d.DecidingRead(e, c.Value.Key); read != nil && ledger.Verb(read.Args) != ledger.Verb(e.Args) {
		signature += " after " + ledger.Verb(read.Args)
	}
	return signature
}

// withFailure adds the command to a method if the clause is that its request failed.
func (d *Data) withFailure(method string, c *Clause) string {
	signature := method + ": " + ledger.Verb(c.Request.Args) + CommandFailed
	switch {
	case c.Fact != Replied || !noAnswer(d.header, c):
		return method
	case c.Request.IsHandshake():
		return ConnectFailed
	case !IsSignature(signature): // the program sent something that is no command
		return method
	}
	return signature
}
