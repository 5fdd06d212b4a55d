package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// sections are the blocks that follow the steps.
func (t *teller) sections(steps []ranked) (sections []Section) {
	if h := &t.c.Header; len(h.Conditions) > 0 {
		title := "conditions"
		if chronicle.Shrunk(h) {
			title = "conditions that shrinking could not remove"
		}
		title += " (see picklock explain NAME)"
		sections = append(sections, Section{title, []string{strings.Join(h.Conditions, ", ")}})
	}
	if t.data != nil {
		sections = append(sections, t.data.stateSection(cause.StateTime(t.violation)))
	}
	if lines := stackLines(steps); len(lines) > 0 {
		sections = append(sections, Section{"call stacks", lines})
	}
	if lines := t.backgroundLines(); len(lines) > 0 {
		sections = append(sections, Section{"background goroutines at " + quantity.Seconds(t.violation.From), lines})
	}
	if e := cause.AbortBy(t.c.History, t.violation); e != nil && e.Value != "" {
		title := "stack of the " + t.c.Header.AbortKind(e)
		sections = append(sections, Section{title, strings.Split(strings.TrimSpace(e.Value), "\n")})
	}
	return sections
}

// backgroundLines show where the renewal of a holder was waiting when an overlap began.
func (t *teller) backgroundLines() (lines []string) {
	if t.data == nil || !t.overlaps() {
		return nil
	}
	for _, g := range t.data.Log.Background {
		if g.Time == t.violation.From && len(g.Stack) > 0 && slices.Contains(t.violation.Nodes, g.Machine) {
			lines = append(lines, g.Machine+"  "+stackText(g.Stack))
		}
	}
	slices.Sort(lines)
	return atMost(slices.Compact(lines), 6)
}

func (d *dataLog) stateSection(at time.Duration) Section {
	var lines []string
	state := d.State(at)
	slices.SortStableFunc(state, func(a, b *ledger.Version) int { return cmp.Compare(a.Store, b.Store) })
	for _, v := range state {
		line := d.place(v.Slot)
		if v.Value.Data != "" {
			line += " = " + d.value(v.Value.Data)
		}
		if line += ", " + lifetime(v, at); v.Writer.IsRequest() {
			line += ", written by " + d.sender(v.Writer) + " at " + quantity.Seconds(v.Writer.Time)
		}
		lines = append(lines, line)
	}
	if lines == nil {
		lines = []string{"no lock data"}
	}
	return Section{"server state at " + quantity.Seconds(at), atMost(lines, 10)}
}

// lifetime says what will end a value. A TTL is given as it was set, which stays true if the server's clock jumps.
func lifetime(v *ledger.Version, at time.Duration) string {
	switch {
	case v.Value.Ephemeral:
		return "ephemeral"
	case v.Store == "":
		return "persistent"
	case v.Leased() != v:
		return "field " + lifetime(v.Leased(), at)
	case v.Value.Deadline == 0 && v.Value.Written != 0:
		return "some fields have a TTL"
	case v.Value.Deadline == 0:
		return "no TTL"
	case at-v.By.Time <= onTime:
		return "TTL " + quantity.Seconds(v.Value.TTL)
	}
	return "TTL " + quantity.Seconds(v.Value.TTL) + " from " + quantity.Seconds(v.By.Time)
}

// place names a slot, with its server if there are several.
func (d *dataLog) place(s ledger.Slot) string {
	if s.Store != "" && d.Spread() {
		return d.short(s.Key) + " on " + s.Store
	}
	return d.short(s.Key)
}

// lockSender names where a request is from: "c1's Unlock (lock.go:45)".
func (d *dataLog) lockSender(e *ledger.Entry) string {
	what := d.method(e)
	if what == "" || what == background {
		what = strings.TrimSpace(what + " request")
	}
	if source := Source(d.Source(e)).String(); source != "" {
		what += " (" + source + ")"
	}
	return d.who(e) + "'s " + what
}

// stackLines lists each distinct stack once, behind the numbers of its steps.
func stackLines(steps []ranked) (lines []string) {
	numbers, width := map[string]string{}, 0
	for i := range steps {
		line := stackText(steps[i].stack)
		if caller := stackText(steps[i].caller); caller != "" {
			line += ", while the call is in " + caller
		}
		if line == "" {
			continue
		}
		if numbers[line] == "" {
			lines = append(lines, line)
		}
		numbers[line] = strings.TrimPrefix(fmt.Sprint(numbers[line], ",", steps[i].Number), ",")
		width = max(width, len(numbers[line]))
	}
	for i, line := range lines {
		lines[i] = fmt.Sprintf("%-*s  %s", width, numbers[line], line)
	}
	return lines
}

func stackText(stack []evidence.Frame) string {
	var frames []string
	file := ""
	for _, f := range stack {
		position := Source(f).String()
		if f.File == file {
			position = fmt.Sprint(":", f.Line)
		}
		frames, file = append(frames, ledger.FunctionName(f)+" "+position), f.File
	}
	return strings.Join(atMost(frames, 8), " < ")
}
