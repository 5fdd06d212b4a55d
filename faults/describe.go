package faults

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults/faultkind"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Describe says in plain words what the fault does, and to whom. When it is injected is left out. machine is the
// one that it was injected into, where that is known.
func (f Fault) Describe(machine string) (who, what string) {
	from, to := string(f.Link.From), cmp.Or(string(f.Link.To), "a server")
	if who = cmp.Or(from, machine, string(f.Node)); f.Kind.row().Has(faultkind.OfLink) {
		who = "network"
	}
	request, reply := "its request", "the reply from "+to
	if name := f.message(); name != "" {
		request, reply = "its "+name, "the reply from "+to+" to its "+name
	}
	const percent = 10_000                        // parts per million
	drift := math.Abs(float64(f.Drift)) / percent // float: for words
	return who, strings.NewReplacer(
		"{from}", from, "{to}", to, "{request}", request, "{reply}", reply, "{path}", f.Path,
		"{by}", quantity.Length(f.By.Abs()), "{for}", quantity.Length(f.For),
		"{drift}", fmt.Sprint(drift), "{fast}", either(f.Drift < 0, "slow", "fast"),
		"{count}", strconv.FormatInt(f.Count, 10), "{site}", f.site(),
		"{lost data}", either(f.Empty, " without its data", ""),
		"{as}", either(f.Anew, " with a new identity", ""),
		"{back}", either(f.By < 0, "back", "forward"), "{behind}", either(f.By < 0, "behind", "ahead"),
		"{link}", either(from == "", "on all links", either(f.Link.Both, "between "+from+" and "+to, "from "+from+" to "+to)),
		"{share}", quantity.Billionths(f.Count), "{lasting}", lastingWords(f.For),
		"{cuts}", either(f.Silent, "", ", with connection resets"),
		"{replica}", cmp.Or(string(f.Link.To), "a replica"), "{heard}", f.heard(),
		"{goes on}", either(f.For > 0, "; the old primary keeps serving for "+quantity.Length(f.For), ""),
		"{list}", either(f.List, "the list ", ""), "{ends}", either(f.Timeout, "times out", "is cancelled"),
	).Replace(f.Kind.row().Sentence)
}

// heard says what the new primary has of what was written to the old one, as far as that is known.
func (f Fault) heard() string {
	switch {
	case f.Kept:
		return ", which has every write"
	case f.By >= time.Millisecond:
		return ", which lacks the last " + quantity.Length(f.By) + " of writes"
	case f.By > 0:
		return ", which lacks the latest write"
	}
	return ""
}

// callTerms turns the grammar's names of calls into prose.
var callTerms = strings.NewReplacer("outer-release", "release", "inner-release", "nested release")

// message names the request that is picked, or whose reply is: by what it is for, or by its command. It is empty where
// the moment of the fault does not tell.
func (f Fault) message() string {
	if _, ok := f.requestForm(); ok {
		return callTerms.Replace(f.When[0].Call.String()) + " request"
	}
	name := ""
	for _, trigger := range f.When {
		command := trigger.Command
		if strings.HasPrefix(command, "EVAL") || strings.HasPrefix(command, "FCALL") {
			command = "script"
		}
		if command == "" || command == AnyCommand || name != "" && command != name {
			return ""
		}
		name = command
	}
	return name
}

func either(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

// Label is the text of the fault without when it is injected, to stand in a picture. A role is replaced by the
// machine that played it, where that is known.
func (f Fault) Label(machine string) string {
	if machine != "" && f.Node.IsRole() {
		f.Node = NodeRef(machine)
	}
	w := writer{picture: true}
	for _, clause := range f.form().clauses {
		switch {
		case clause.word == "on" || strings.HasSuffix(clause.syntax, "WHEN") || strings.HasSuffix(clause.syntax, "WHEN]"):
			return strings.Join(w.words, " ")
		case clause.word != "":
			w.add(clause.word)
		default:
			clause.write(&w, Fixed(f))
		}
	}
	return strings.Join(w.words, " ")
}

// label writes a number of a fault for a picture, where it need not be read back.
func (q measure) label(value int64) string {
	if !q.duration {
		return q.text(value, value)
	}
	text := quantity.Length(time.Duration(value).Abs())
	if q.signed {
		text = either(value < 0, "-", "+") + text
	}
	return text
}
