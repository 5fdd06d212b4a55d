package faults

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/near"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Template is a fault of which some numbers are not settled: each may be a range to draw from. It may also have odds,
// by which the fault is left out of a plan.
//
// It keeps the fault twice, with every number at its least and at its greatest. The two differ in nothing else.
type Template struct {
	odds      Odds
	low, high Fault
	text      string // what String returns; "" = to be written
}

// Odds are the chances that a fault is in the plan: Wins of Total. The zero value means always.
type Odds struct{ Wins, Total int64 }

// maxOdds bounds Odds.Total.
const maxOdds = 1_000_000

// Stream is where a draw takes its randomness from.
type Stream interface {
	// Between returns an integer from low to high, both included, each with the same chance.
	Between(low, high int64) int64
}

// Fixed returns the template that always draws this fault.
func Fixed(f Fault) Template { return Template{low: f.clone(), high: f.clone()} }

// IsMaybe reports whether the fault has odds.
func (t Template) IsMaybe() bool { return t.odds.Total > 0 }

// Low returns the fault with every number at its least.
func (t Template) Low() Fault { return t.low.clone() }

// Draw settles the odds and every range. It reports false when the odds leave the fault out.
//
// Odds are drawn first, then the numbers that are ranges, each independently. Durations fall on whole milliseconds or
// microseconds where the range is wide enough for that, so that drawn faults stay readable.
func (t Template) Draw(stream Stream) (Fault, bool) {
	if t.odds.Total > 0 && stream.Between(1, t.odds.Total) > t.odds.Wins {
		return Fault{}, false
	}
	drawn, high := t.low.clone(), t.high
	greatest := Numbers(&high)
	for i, n := range Numbers(&drawn) {
		low, high := *n.Value, *greatest[i].Value
		if low == high {
			continue
		}
		step := int64(1)
		if n.Duration || drawn.Kind == Drop && n.Value == &drawn.Count {
			step = grain(low, high)
		}
		*n.Value = low + step*stream.Between(0, (high-low)/step)
	}
	return drawn, true
}

// String writes the template as one line that ParseTemplate reads back to an equal value.
func (t Template) String() string {
	if t.text != "" {
		return t.text
	}
	form := t.low.form()
	if form.clauses == nil {
		return t.low.Kind.String()
	}
	var w writer
	if t.odds.Total > 0 {
		w.add("maybe", fmt.Sprintf("%d/%d", t.odds.Wins, t.odds.Total))
	}
	for _, clause := range form.clauses {
		if clause.word != "" {
			w.add(clause.word)
		} else {
			clause.write(&w, t)
		}
	}
	return strings.Join(w.words, " ")
}

// odds reads the optional "maybe 1/2" before a template.
func (p *parser) odds(t *Template) {
	if !p.template {
		if found := p.token(); strings.EqualFold(found.text, "maybe") {
			p.fail(found, "odds are only allowed in a scenario, not in a drawn fault plan")
		}
		return
	}
	if _, ok := p.accept("maybe"); !ok {
		return
	}
	token := p.token()
	wins, total, _ := strings.Cut(token.text, "/")
	w, errWins := strconv.ParseInt(wins, 10, 64)
	n, errTotal := strconv.ParseInt(total, 10, 64)
	switch {
	case errWins != nil || errTotal != nil:
		p.reject("odds such as 1/2")
	case w < 1 || w > n || n > maxOdds:
		p.fail(token, fmt.Sprintf("%q are not valid odds: write wins/total with wins from 1 to total, "+
			"and total up to %d", visible.Short(token.text), maxOdds))
	}
	t.odds = Odds{Wins: w, Total: n}
	p.advance()
}

// clone copies what the fault shares with others.
func (f Fault) clone() Fault {
	f.When = slices.Clone(f.When)
	return f
}

// Plan is the faults of one run. Their order says nothing of when they strike, except that of two faults for the same
// moment the earlier one in the plan strikes first.
type Plan []Fault

// String writes one fault per line, each with its newline.
func (p Plan) String() string {
	var b strings.Builder
	for _, fault := range p {
		b.WriteString(fault.String())
		b.WriteByte('\n')
	}
	return b.String()
}

// ParseTemplates reads one template per line. Empty lines are skipped, and so are comments: from a # that begins the
// line, or that follows a space and has no digit behind it ("#2" is a number). Durations may also be given in leases,
// such as "0.5 leases": the templates hold what they come to.
//
// An error is a *SyntaxError with its line.
func ParseTemplates(text string, lease time.Duration) ([]Template, error) {
	var templates []Template
	line := 0
	for content := range strings.SplitSeq(textfile.Clean(text), "\n") {
		line++
		content = withoutComment(content)
		if strings.TrimSpace(content) == "" {
			continue
		}
		t, err := parseLine(content, line, true, lease)
		if err != nil {
			return nil, err
		}
		templates = append(templates, t)
	}
	return templates, nil
}

// withoutComment cuts a comment off a line. See ParseTemplates for the rule.
func withoutComment(line string) string {
	if strings.HasPrefix(strings.TrimLeft(line, " \t"), "#") {
		return ""
	}
	for i := 1; i < len(line); i++ {
		afterSpace := line[i-1] == ' ' || line[i-1] == '\t'
		if line[i] == '#' && afterSpace && (i+1 == len(line) || !isDigit(line[i+1])) {
			return line[:i]
		}
	}
	return line
}

// Validate reports the first fault of the plan that makes no sense in a world with these machines.
func Validate(plan Plan, machines []string) error {
	for i, fault := range plan {
		if err := fault.Check(); err != nil {
			return fmt.Errorf("plan, entry %d: %w", i+1, err)
		}
		for _, ref := range fault.Mentions() {
			if ref.IsRole() || slices.Contains(machines, string(ref)) {
				continue
			}
			return fmt.Errorf("plan, entry %d: fault %q: %s", i+1, fault, unknownMachine(string(ref), machines))
		}
	}
	return nil
}

// unknownMachine tells which machines there are, and which of them was probably meant.
func unknownMachine(name string, machines []string) string {
	const listed = 12
	known := slices.Clone(machines)
	for _, role := range roles {
		known = append(known, string(role))
	}
	message := fmt.Sprintf("there is no machine %q", name)
	if meant := near.Names(name, known); len(meant) == 1 {
		return message + fmt.Sprintf("; did you mean %q?", meant[0])
	}
	switch {
	case len(machines) == 0:
		return message + ": the scenario has none"
	case len(machines) > listed:
		return message + fmt.Sprintf("; there are %s and %d more",
			strings.Join(machines[:listed], ", "), len(machines)-listed)
	default:
		return message + "; there are " + quantity.List(machines)
	}
}
