package faults

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/picklock-dev/picklock/internal/dev/long"
	_ "github.com/picklock-dev/picklock/internal/dev/seeded"
)

// roundTrips is how many random plans TestPlanRoundTrip tries. The long run is
//
//	go test ./faults -run TestPlanRoundTrip -faults.roundtrips 1000000 -timeout 1h
var roundTrips = flag.Int("faults.roundtrips", 20_000, "how many random plans are written and read back")

// checkTimes is rapid.Check with its number of checks set for this test alone, unless the user set it.
func checkTimes(t *testing.T, times int, property func(*rapid.T)) {
	t.Helper()
	checks := flag.Lookup("rapid.checks")
	if checks.Value.String() == checks.DefValue {
		if !long.IsRelease() {
			times = min(times, 1000)
		}
		if err := checks.Value.Set(strconv.Itoa(times)); err != nil {
			t.Fatal(err)
		}
		defer func() { _ = checks.Value.Set(checks.DefValue) }()
	}
	rapid.Check(t, property)
}

// TestRoundTrip writes random faults of every kind and reads them back.
func TestRoundTrip(t *testing.T) {
	checkTimes(t, 20_000, func(t *rapid.T) {
		fault := drawFault(t)
		text := fault.String()
		back, err := Parse(text)
		if err != nil {
			t.Fatalf("%q does not parse: %v", text, err)
		}
		if !back.Equal(fault) {
			t.Fatalf("%q parses to another fault:\n got %#v\nwant %#v", text, back, fault)
		}
	})
}

// TestPlanRoundTrip writes random plans and reads them back.
func TestPlanRoundTrip(t *testing.T) {
	checkTimes(t, *roundTrips, func(t *rapid.T) {
		plan := Plan(rapid.SliceOfN(rapid.Custom(drawFault), 0, 6).Draw(t, "plan"))
		back, err := parsePlan(plan.String())
		if err != nil {
			t.Fatalf("%v in\n%s", err, plan)
		}
		if !equalPlans(back, plan) {
			t.Fatalf("got\n%swant\n%s", back, plan)
		}
	})
}

func equalPlans(a, b Plan) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if !a[i].Equal(b[i]) {
			return false
		}
	}
	return true
}

// TestTemplateRoundTrip widens random faults to templates, writes and reads them, and draws from what was read: the
// fault has to be a valid one that lies between the ends.
func TestTemplateRoundTrip(t *testing.T) {
	checkTimes(t, 20_000, func(t *rapid.T) {
		template := drawTemplate(t)
		back, err := ParseTemplate(template.String())
		if err != nil {
			t.Fatalf("%q does not parse: %v", template, err)
		}
		if !back.Equal(template) {
			t.Fatalf("%q parses to another template:\n got %#v\nwant %#v", template, back, template)
		}
		fault, in := back.Draw(rapidStream{t})
		if !in {
			if back.odds.Total == 0 {
				t.Fatalf("%q has no odds but drew nothing", template)
			}
			return
		}
		if err := fault.Check(); err != nil {
			t.Fatalf("%q drew an invalid fault: %v", template, err)
		}
		low, high := template.Low(), template.high
		lows, highs := Numbers(&low), Numbers(&high)
		for i, drawn := range Numbers(&fault) {
			if *drawn.Value < *lows[i].Value || *drawn.Value > *highs[i].Value {
				t.Fatalf("%q drew %q: number %d is not in its range", template, fault, i)
			}
		}
	})
}

// rapidStream lets rapid choose what a template draws, so that a failure shrinks.
type rapidStream struct{ t *rapid.T }

func (s rapidStream) Between(low, high int64) int64 {
	return rapid.Int64Range(low, high).Draw(s.t, "draw")
}

var (
	nodeNames = rapid.OneOf(rapid.SampledFrom([]string{
		"c1", "redis", "holder", "waiter", "next", "at", "or", "on",
	}), names)
	names        = rapid.StringMatching(`[A-Za-z][A-Za-z0-9_.]{0,8}`)
	commandNames = rapid.OneOf(rapid.SampledFrom([]string{"*", "GETSET", "AND", "OR", "-", "/"}),
		rapid.StringMatching(`[A-Z0-9/-]{1,8}`))
)

func drawNode(t *rapid.T, label string) NodeRef {
	ref, _ := nodeRef(nodeNames.Draw(t, label))
	return ref
}

// drawNumber draws a value of a quantity: often a round one, often an end of its range.
func drawNumber(t *rapid.T, label string, q measure) int64 {
	unit := rapid.SampledFrom([]int64{1, 1e3, 1e6, 1e9, 60e9, 3600e9}).Draw(t, label+" unit")
	if !q.duration {
		unit = 1
	}
	low, high := q.least/unit, q.most/unit
	if low*unit < q.least {
		low++
	}
	return unit * rapid.Int64Range(low, high).Draw(t, label)
}

// drawFault makes a valid fault without help from the grammar, so that each can tell on the other.
func drawFault(t *rapid.T) Fault {
	f := Fault{Kind: rapid.SampledFrom(Kinds()).Draw(t, "kind")}
	if len(requestFormsOf(f.Kind)) > 0 && rapid.Bool().Draw(t, "by call") {
		return drawByCall(t, f)
	}
	switch f.Kind {
	case Slow, Cut, LoseRequest, LoseReply, DelayRequest, DelayReply, DelayEvent, LoseEvent, RepeatEvent, FailScript:
		f.Link = drawLink(t, f.Kind == Slow || f.Kind == Cut)
	case Drop:
		f.Link = rapid.SampledFrom([]Link{{}, drawLink(t, true)}).Draw(t, "links")
	default:
		f.Node = drawNode(t, "node")
	}
	switch f.Kind {
	case Crash, LoseRequest, LoseReply, Cut:
		f.Silent = rapid.Bool().Draw(t, "silent")
	case Restart:
		f.Empty = rapid.Bool().Draw(t, "empty")
		if !f.Empty {
			f.Anew = rapid.Bool().Draw(t, "anew")
		}
	case PresetCounter, AddPath, RemovePath, Evict:
		f.Path = rapid.StringMatching(`[!"$-~][!-~]{0,20}`).Draw(t, "path")
	case CancelCall, CancelCaller:
		f.Timeout = rapid.Bool().Draw(t, "timeout")
	case FailOver:
		if f.Kept = rapid.Bool().Draw(t, "kept"); rapid.Bool().Draw(t, "named") {
			f.Link.To = drawNode(t, "to")
		}
	}
	f.List = f.Kind == AddPath && rapid.Bool().Draw(t, "list")
	for i, value := range Numbers(&f) {
		if quantities := usedBy(f.Kind); quantities[i] != nil {
			*value.Value = drawNumber(t, "number", *quantities[i])
		}
	}
	if f.Kind == Stall && rapid.Bool().Draw(t, "line") {
		f.Path, f.Count = rapid.StringMatching(`[a-z_]{1,9}\.go:[1-9][0-9]?`).Draw(t, "site"), 0
	}
	for range rapid.IntRange(1, maxAlternatives).Draw(t, "alternatives") {
		f.When = append(f.When, drawTrigger(t, f))
	}
	return f
}

// requestFormsOf lists the forms in which a kind strikes a message by what it is for.
func requestFormsOf(kind Kind) []form {
	return slices.DeleteFunc(slices.Clone(requestForms), func(f form) bool { return f.kind != kind })
}

// drawByCall makes a fault that strikes a message by what it is for, at any server or at one.
func drawByCall(t *rapid.T, f Fault) Fault {
	f.Link = drawLink(t, false)
	if rapid.Bool().Draw(t, "any server") {
		f.Link.To = ""
	}
	if quantities := usedBy(f.Kind); quantities[0] != nil {
		f.By = time.Duration(drawNumber(t, "by", length))
	} else {
		f.Silent = rapid.Bool().Draw(t, "silent")
	}
	f.When = When{drawRequest(t, Trigger{Moment: BeforeRequest, Node: f.Link.From})}
	return f
}

// drawRequest gives a trigger a call, a request of it and their number.
func drawRequest(t *rapid.T, trigger Trigger) Trigger {
	trigger.Call = rapid.SampledFrom([]Call{Acquire, Release, Renewal, CleanUp, Write}).Draw(t, "call")
	trigger.Request = 1
	switch trigger.Call {
	case Renewal, CleanUp:
	case Acquire:
		trigger.Request = rapid.OneOf(rapid.Just(int64(Winning)), rapid.Int64Range(1, ordinal.most)).Draw(t, "request")
	default:
		trigger.Request = rapid.Int64Range(1, ordinal.most).Draw(t, "request")
	}
	trigger.Nth = rapid.OneOf(rapid.Just(int64(1)), rapid.Int64Range(1, ordinal.most)).Draw(t, "nth")
	return trigger
}

// usedBy tells which of the numbers By, Drift, For and Count a kind uses, in the order of values.
func usedBy(kind Kind) (used [4]*measure) {
	for _, c := range formOf(kind).clauses {
		switch c.syntax {
		case latency.syntax, interval.syntax:
			used[0] = &length
		case signedAmount.syntax:
			used[0] = &shift
		case amount.syntax:
			used[0] = &spread
		case counted.syntax:
			used[0] = &unit
		case drift.syntax:
			used[1] = &rate
		case duration.syntax, goesOn.syntax, durationOrWholeRun.syntax:
			used[2] = &length
		case share.syntax:
			used[3] = &percentage
		case counter.syntax:
			used[3] = &count
		case site.syntax, write.syntax:
			used[3] = &ordinal
		}
	}
	return used
}

func drawLink(t *rapid.T, bothAllowed bool) Link {
	link := Link{From: drawNode(t, "from"), To: drawNode(t, "to")}
	if link.From == link.To {
		link.To += "x"
	}
	link.Both = bothAllowed && rapid.Bool().Draw(t, "both")
	return link
}

func drawTrigger(t *rapid.T, f Fault) Trigger {
	moments := []Moment{AtTime, AtDeadline, InSection, InStall, BeforeRequest, BetweenRequests, AfterExecution}
	if f.Kind.StrikesRequest() {
		moments = moments[:6]
	}
	trigger := Trigger{Moment: rapid.SampledFrom(moments).Draw(t, "moment")}
	if trigger.Moment == AtTime {
		if !rapid.Bool().Draw(t, "at start") {
			trigger.At = time.Duration(drawNumber(t, "at", instant))
		}
		return trigger
	}
	trigger.Node = drawNode(t, "on")
	if trigger.Moment == AtDeadline {
		if trigger.Node.IsRole() {
			trigger.Node = Holder
		}
		trigger.At = time.Duration(drawNumber(t, "at", shift))
		trigger.Nth = rapid.Int64Range(1, ordinal.most).Draw(t, "nth")
		return trigger
	}
	if rapid.Bool().Draw(t, "of the machine that is struck") && f.struck() != "" {
		trigger.Node = f.struck()
	}
	if trigger.Moment == InSection || trigger.Moment == InStall {
		trigger.Nth = rapid.Int64Range(1, ordinal.most).Draw(t, "nth")
		return trigger
	}
	if f.Kind.StrikesRequest() || f.Kind.StrikesReply() {
		trigger.Node = f.Link.From
	}
	if trigger.Moment != BetweenRequests && rapid.Bool().Draw(t, "by call") {
		return drawRequest(t, trigger)
	}
	if trigger.Moment == BetweenRequests {
		trigger.Previous = commandNames.Draw(t, "previous")
	}
	trigger.Command = commandNames.Draw(t, "command")
	trigger.Nth = rapid.OneOf(rapid.Just(int64(1)), rapid.Int64Range(1, ordinal.most)).Draw(t, "nth")
	return trigger
}

// drawTemplate widens the numbers of a fault that are in use.
func drawTemplate(t *rapid.T) Template {
	template := Fixed(drawFault(t))
	quantities := usedBy(template.low.Kind)
	numbers := Numbers(&template.high)
	for i := range quantities {
		if quantities[i] != nil {
			widen(t, numbers[i].Value, *quantities[i])
		}
	}
	for i, trigger := range template.high.When {
		at, request, nth := numbers[4+3*i].Value, numbers[5+3*i].Value, numbers[6+3*i].Value
		switch trigger.Moment {
		case AtTime:
			widen(t, at, instant)
		case AtDeadline:
			widen(t, at, shift)
			widen(t, nth, ordinal)
		default:
			if trigger.Request > 0 && trigger.Call != Renewal && trigger.Call != CleanUp {
				widen(t, request, ordinal)
			}
			widen(t, nth, ordinal)
		}
	}
	if template.low.Kind == Stall && template.low.Path != "" {
		template.high.Count = 0
	}
	if rapid.Bool().Draw(t, "maybe") {
		template.odds.Total = rapid.Int64Range(1, maxOdds).Draw(t, "total")
		template.odds.Wins = rapid.Int64Range(1, template.odds.Total).Draw(t, "wins")
	}
	return template
}

func widen(t *rapid.T, number *int64, q measure) {
	if rapid.Bool().Draw(t, "is range") {
		*number = rapid.Int64Range(*number, q.most).Draw(t, "end")
	}
}

// TestCheckRefusesFieldsThatTheKindDoesNotUse takes valid faults, sets a field that their kind does not use, and
// expects Check to say so.
func TestCheckRefusesFieldsThatTheKindDoesNotUse(t *testing.T) {
	checkTimes(t, 2000, func(t *rapid.T) {
		fault := drawFault(t)
		if err := fault.Check(); err != nil {
			t.Fatalf("a valid fault: %v", err)
		}
		broken := fault.clone()
		used := usedBy(fault.Kind)
		var spare []func()
		for i, value := range Numbers(&broken)[:4] {
			if used[i] == nil {
				spare = append(spare, func() { *value.Value = 7 })
			}
		}
		if fault.Kind != Restart {
			spare = append(spare, func() { broken.Empty = true }, func() { broken.Anew = true })
		}
		if fault.Kind != CancelCall && fault.Kind != CancelCaller {
			spare = append(spare, func() { broken.Timeout = true })
		}
		if fault.Kind != AddPath {
			spare = append(spare, func() { broken.List = true })
		}
		if fault.Node == "" {
			spare = append(spare, func() { broken.Node = "c1" })
		} else if fault.Kind != FailOver {
			spare = append(spare, func() { broken.Link.To = "c1" })
		}
		spare = append(spare, func() { broken.When = nil })
		rapid.SampledFrom(spare).Draw(t, "field")()
		if broken.Check() == nil {
			t.Fatalf("%s of %+v passes Check", fmt.Sprint(broken), broken)
		}
	})
}
