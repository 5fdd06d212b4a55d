package redis

import "strings"

// request reads the arguments of a command. After the first error its methods return zero values, and the handler must
// change nothing.
type request struct {
	*conn
	args, rest []string
	refusal    string
}

// parsed makes a handler whose arguments begin at args[from].
func parsed(from int, run func(*request)) handler {
	return func(c *conn, args []string) {
		r := &request{conn: c, args: args, rest: args[from:]}
		c.effect = unchanged
		if run(r); r.refusal != "" {
			c.writeError(r.refusal)
		}
	}
}

func (r *request) require(condition bool, refusal string) {
	if !condition && r.refusal == "" {
		r.refusal, r.rest = refusal, nil
	}
}

// valid reports whether all arguments were read without an error.
func (r *request) valid() bool {
	r.require(len(r.rest) == 0, errSyntax)
	return r.refusal == ""
}

func (r *request) word() (word string) {
	if r.require(len(r.rest) > 0, errSyntax); len(r.rest) > 0 {
		word, r.rest = r.rest[0], r.rest[1:]
	}
	return word
}

func (r *request) accept(option string) bool {
	return len(r.rest) > 0 && strings.EqualFold(r.rest[0], option) && r.word() != ""
}

func (r *request) integer() int64 {
	n, ok := parseInteger(r.word())
	r.require(ok, errNotInteger)
	return n
}

// exists reports whether a key exists. A key of another type is an error.
func (r *request) exists(key, kind string) bool {
	found := r.database().Type(key)
	r.require(found == "" || found == kind, errWrongType)
	return found == kind
}

// text is the value of a string key, or "" if there is none.
func (r *request) text(key string) (value string) {
	if r.exists(key, "string") {
		value, _ = r.database().Get(key)
	}
	return value
}

// update sets the value of a string key and keeps its expiry.
func (r *request) update(key, value, event string) {
	putKeeping(r.database(), key, value)
	r.effect = changed
	r.event(event)
}

// supports reports a feature that this server lacks, and fails the request, unless the condition holds.
func (r *request) supports(condition bool, feature string) {
	if !condition && r.refusal == "" {
		r.server.unsupported(feature)
		r.require(false, errUnsupported+feature)
	}
}
