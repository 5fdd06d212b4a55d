package faults

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/faults/faultkind"
)

// form is one way to write a kind of fault.
type form struct {
	kind    Kind
	syntax  string
	clauses []clause // the parts of the syntax
}

// forms has the main form of each kind, in their order.
var forms []form

// The clauses refer to the forms, so they cannot be part of an initializer.
func init() {
	for i, row := range faultkind.Table {
		forms = append(forms, form{kind: Kind(i + 1), syntax: row.Syntax})
	}
	withClauses(forms)
}

// requestForms are how faults are written that strike a message by what it is for. Their moment is that of the request,
// so they have no WHEN.
var requestForms = withClauses([]form{
	{kind: LoseRequest, syntax: "lose REQUEST [to SERVER] [reset|silent]"},
	{kind: LoseReply, syntax: "lose reply to REQUEST [to SERVER] [reset|silent]"},
	{kind: DelayRequest, syntax: "delay REQUEST [to SERVER] by DURATION"},
	{kind: DelayReply, syntax: "delay reply to REQUEST [to SERVER] by DURATION"},
})

// clause is one part of a form: a fixed word, or a value that knows how to read and write itself.
type clause struct {
	syntax   string
	word     string // set for a fixed word; then read and write are not
	optional bool   // a fixed word that may be left out; it is always written
	read     func(*parser, *Fault)
	write    func(*writer, Template)
}

// withClauses takes each syntax apart: into values, and fixed words where no value has such a syntax.
func withClauses(forms []form) []form {
	values := []clause{
		node, successor, connection, path, target, picked, duration, latency, interval, amount, counted, signedAmount, drift,
		counter, write, manner, emptiness, timeout, list, identity, kept, goesOn, site, when, whenOrStart,
		share, linkOrAll, durationOrWholeRun,
	}
	for i := range forms {
		for rest := forms[i].syntax + " "; rest != ""; {
			at := slices.IndexFunc(values, func(c clause) bool { return strings.HasPrefix(rest, c.syntax+" ") })
			text, after, _ := strings.Cut(rest, " ")
			if at >= 0 {
				after = rest[len(values[at].syntax)+1:]
				forms[i].clauses = append(forms[i].clauses, values[at])
			} else {
				word := strings.Trim(text, "[]")
				forms[i].clauses = append(forms[i].clauses, clause{syntax: text, word: word, optional: word != text})
			}
			rest = after
		}
	}
	return forms
}

// formOf finds the form of a kind; one without clauses where there is no such kind.
func formOf(kind Kind) *form {
	if kind < 1 || int(kind) > len(forms) {
		return &unknownForm
	}
	return &forms[kind-1]
}

var unknownForm form

// form is how the fault is written.
func (f Fault) form() form {
	if form, ok := f.requestForm(); ok {
		return form
	}
	return *formOf(f.Kind)
}

// writer collects the words of a line.
type writer struct {
	words   []string
	picture bool // the line is for a picture
}

func (w *writer) add(words ...string) { w.words = append(w.words, words...) }

// number is a value that may be a range. The words of before stand before it.
func number(syntax, before string, q measure, field func(*Fault) *int64) clause {
	prepositions := strings.Fields(before)
	return clause{
		syntax: strings.Join(append(slices.Clone(prepositions), syntax), " "),
		read: func(p *parser, f *Fault) {
			p.want(prepositions...)
			*field(f) = p.number(q)
		},
		write: func(w *writer, t Template) {
			w.add(prepositions...)
			if low, high := *field(&t.low), *field(&t.high); w.picture {
				w.add(q.label(low))
			} else {
				w.add(q.text(low, high))
			}
		},
	}
}

// The numbers of a fault.
var (
	duration     = number("DURATION", "for", length, forField)
	latency      = number("DURATION", "by", length, byField)
	interval     = number("DURATION", "after", length, byField)
	amount       = number("DURATION", "", spread, byField)
	counted      = number("UNIT", "", unit, byField)
	signedAmount = number("+-DURATION", "", shift, byField)
	drift        = number("+-Nppm", "", rate, driftField)
	counter      = number("N", "to", count, countField)
	write        = number("#N", "at write", ordinal, countField)
)

// target is a key or the path of a node on a server.
var target = clause{
	syntax: "PATH",
	read:   func(p *parser, f *Fault) { f.Path = p.path() },
	write:  func(w *writer, t Template) { w.add(t.low.Path) },
}

// node is the machine that is struck.
var node = clause{
	syntax: "NODE",
	read:   func(p *parser, f *Fault) { f.Node = p.node() },
	write:  func(w *writer, t Template) { w.add(string(t.low.Node)) },
}

// successor is the replica that takes over, if one is named.
var successor = clause{
	syntax: "[to NODE]",
	read: func(p *parser, f *Fault) {
		if _, ok := p.accept("to"); ok {
			f.Link.To = p.node()
		}
	},
	write: func(w *writer, t Template) {
		if to := t.low.Link.To; to != "" {
			w.add("to", string(to))
		}
	},
}

// goesOn is for how long there are two primaries, if there are.
var goesOn = clause{
	syntax: "[while the old one goes on " + duration.syntax + "]",
	read: func(p *parser, f *Fault) {
		if _, ok := p.accept("while"); ok {
			p.want("the", "old", "one", "goes", "on")
			duration.read(p, f)
		}
	},
	write: func(w *writer, t Template) {
		if t.low.For != 0 {
			w.add("while", "the", "old", "one", "goes", "on")
			duration.write(w, t)
		}
	},
}

// connection is the link whose message is struck, by client and server.
var connection = link("CLIENT>SERVER", "a client and its server such as c1>redis", false)

// path is the link that is struck as a whole, in one direction or both.
var path = link("NODE>NODE|NODE-NODE", "a direction such as c1>redis, or both such as c1-redis", true)

func link(syntax, such string, bothAllowed bool) clause {
	return clause{
		syntax: syntax,
		read:   func(p *parser, f *Fault) { f.Link = p.link(such, bothAllowed) },
		write:  func(w *writer, t Template) { w.add(t.low.Link.String()) },
	}
}

// The choices between two words, of which the first is the default, or by a word that is there or not.
var (
	manner    = choice("", "reset", "silent", func(f *Fault) *bool { return &f.Silent })
	emptiness = choice("", "", "empty", func(f *Fault) *bool { return &f.Empty })
	timeout   = choice("as", "", "timeout", func(f *Fault) *bool { return &f.Timeout })
	list      = choice("as", "", "list", func(f *Fault) *bool { return &f.List })
	anew      = choice("as", "same", "new", func(f *Fault) *bool { return &f.Anew })
	kept      = choice("losing", "", "nothing", func(f *Fault) *bool { return &f.Kept })
)

// choice is a property of the fault that it has when the other word stands there. The usual one is never written.
func choice(before, usual, other string, field func(*Fault) *bool) clause {
	words := strings.Fields(usual + " " + other)
	var phrases []string
	for _, word := range words {
		phrases = append(phrases, strings.TrimSpace(before+" "+word))
	}
	return clause{
		syntax: "[" + strings.Join(phrases, "|") + "]",
		read: func(p *parser, f *Fault) {
			if before != "" {
				if _, ok := p.accept(before); !ok {
					return
				}
			}
			found, ok := p.accept(words...)
			if *field(f) = found == other; !ok && before != "" {
				p.reject("")
			}
		},
		write: func(w *writer, t Template) {
			if *field(&t.low) {
				w.add(strings.Fields(before + " " + other)...)
			}
		},
	}
}

// identity says whom a client takes itself for. A machine is a server that has data or a client that has an identity,
// so a new identity and lost data exclude each other.
var identity = clause{
	syntax: anew.syntax,
	read: func(p *parser, f *Fault) {
		start := p.token()
		if anew.read(p, f); f.Anew && f.Empty {
			p.fail(start, "\"empty\" is for servers and \"as new\" for clients: leave one out")
		}
	},
	write: anew.write,
}

// when is the moment at which the fault strikes.
var when = clause{
	syntax: "WHEN",
	read:   (*parser).when,
	write:  writeWhen,
}

// whenOrStart is a moment that may be left out: then it is the start of the run.
var whenOrStart = clause{
	syntax: "[WHEN]",
	read: func(p *parser, f *Fault) {
		if p.token().text == "" {
			f.When = When{{}}
		} else {
			p.when(f)
		}
	},
	write: writeWhen,
}

func writeWhen(w *writer, t Template) {
	for i := range t.low.When {
		if i > 0 {
			w.add("or")
		}
		w.add(triggerText(t.low.When[i], t.high.When[i], t.low.struck()))
	}
}

// Number is one number inside a fault.
type Number struct {
	Value    *int64
	Duration bool
}

// Numbers lists all numbers of a fault, used or not, in an order that depends on nothing but len(f.When).
func Numbers(f *Fault) []Number {
	list := []Number{{byField(f), true}, {driftField(f), false}, {forField(f), true}, {countField(f), false}}
	for i := range f.When {
		trigger := &f.When[i]
		list = append(list, Number{(*int64)(&trigger.At), true}, Number{&trigger.Request, false}, Number{&trigger.Nth, false})
	}
	return list
}

func byField(f *Fault) *int64 { return (*int64)(&f.By) }

func driftField(f *Fault) *int64 { return &f.Drift }

func forField(f *Fault) *int64 { return (*int64)(&f.For) }

func countField(f *Fault) *int64 { return &f.Count }
