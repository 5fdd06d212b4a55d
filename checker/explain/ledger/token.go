package ledger

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// word matches a part of a string value that may be an owner's token.
var word = regexp.MustCompile(`[^\s",{}|]+`)

// tokens lists what can name an owner in a value: the value or its words, members, and in a hash the fields' values, or
// their names where those are counts.
func (v *Version) tokens() (tokens []string) {
	if !v.Value.Collection {
		return append(word.FindAllString(v.Value.Data, -1), v.Value.Data)
	}
	for _, m := range v.Value.Members {
		if m.Value != "" && !isNumber(m.Value) {
			tokens = append(tokens, m.Value)
		} else {
			tokens = append(tokens, m.Name)
		}
	}
	return tokens
}

func isNumber(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}

// Presents is the owner token that both a request and the writer of a value sent, unless the request's client had read
// it from the server. It is "" if there is none.
func (l *Ledger) Presents(e *Entry, v *Version) string {
	tokens := v.tokens()
	for _, arg := range e.Args {
		if arg != v.Key && !isNumber(arg) && slices.Contains(tokens, arg) &&
			(slices.Contains(v.Writer.Args, arg) || slices.Contains(v.Writer.Args, v.Value.Data)) &&
			!l.learned(e, v.Writer, arg) {
			return arg
		}
	}
	return ""
}

// learned reports whether a reply had told a request's client a token since it was written.
func (l *Ledger) learned(e, writer *Entry, token string) bool {
	return slices.ContainsFunc(l.Entries[min(writer.Number, e.Number):e.Number], func(read *Entry) bool {
		return read.Client == e.Client && read.Time <= e.Sent && !slices.Contains(read.Args, token) &&
			slices.ContainsFunc(read.Items, func(item string) bool { return strings.Contains(item, token) })
	})
}

// Owner is the request that a string value stands for. That is its writer, unless a script has handed the key over to
// a token that it took from the server: then it is the first request that sent the token.
func (l *Ledger) Owner(v *Version) *Entry {
	token := v.Value.Data
	if v.Value.Collection || v.IsNode() || isNumber(token) || slices.Contains(v.Writer.Args, token) {
		return v.Writer
	}
	for _, e := range l.Entries[:v.Writer.Number] {
		if e.IsRequest() && slices.Contains(e.Args, token) {
			return e
		}
	}
	return v.Writer
}

// SentBefore is the first request in which a writer's client had sent a token before; nil if there is none.
func (l *Ledger) SentBefore(writer *Entry, token string) *Entry {
	for _, e := range l.Entries {
		if e.IsRequest() && e.Sent < writer.Sent && SameClient(e, writer) && !e.Uncached() &&
			slices.ContainsFunc(e.Args, func(arg string) bool { return strings.Contains(arg, token) }) {
			return e
		}
	}
	return nil
}

// OtherToken is what a request sent for a comparison with a value that does not have it. It is "" if the request sent
// nothing of the kind, or something that matches. An empty token is returned in quotes.
func (e *Entry) OtherToken(v *Version) (token string) {
	sent := e.Args[min(2, len(e.Args)):]
	if Verb(e.Args) == "EVAL" && len(sent) > 0 {
		keys, _ := strconv.Atoi(sent[0])
		sent = sent[min(1+max(keys, 0), len(sent)):]
	} else if !e.Writes {
		return ""
	}
	for _, arg := range sent {
		if arg == v.Value.Data || v.Value.Collection && slices.Contains(v.tokens(), arg) {
			return ""
		} else if token == "" && !isNumber(arg) && !slices.Contains(conditions, strings.ToUpper(arg)) {
			token = cmp.Or(arg, `""`)
		}
	}
	return token
}

// conditions are the arguments that make a write depend on its key.
var conditions = []string{"IFEQ", "NX", "XX", "GT", "LT"}
