package wording

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/faultkind"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// FaultSentence words a fault of a scenario for a reader who does not know the syntax: "crash c1 on c1 after SETNX"
// becomes "c1 crashes right after its first SETNX". A text that is no fault stays as it is.
func FaultSentence(text string, lease time.Duration) string {
	templates, err := faults.ParseTemplates(text, lease)
	if err != nil || len(templates) != 1 {
		return text
	}
	low, high := templates[0].Low(), templates[0].High()
	who, what := low.Describe("")
	sentence := rangeOf(effectWords(who, what), effectWords(high.Describe("")))
	simple := strings.HasPrefix(sentence, machineWords(who)+" ") && !strings.ContainsAny(sentence, ",;")
	if !simple {
		who = "" // "its" would be ambiguous
	}
	var moments []string
	for i := range low.When {
		moments = append(moments, triggerWords(low.Kind, who, low.When[i], high.When[i]))
	}
	if when := strings.Join(moments, " or "); simple && !startsWithDigit(when) {
		sentence += " " + when
	} else {
		sentence = when + ", " + sentence
	}
	if !low.Equal(high) {
		sentence += " (drawn for each seed)"
	}
	if templates[0].Optional() {
		sentence = "with probability " + strings.Fields(templates[0].String())[1] + ", " + sentence
	}
	return strings.ReplaceAll(sentence, tie, " ")
}

// tie keeps a number and its unit in one word.
const tie = "\u00a0"

var secondsText = regexp.MustCompile(`\b\d+\.\d+ s\b`)

// effectWords makes one clause of a machine and of what a fault does to it, as faults.Fault.Describe gives them.
func effectWords(who, what string) string {
	what = secondsText.ReplaceAllStringFunc(what, func(text string) string {
		seconds, _ := strconv.ParseFloat(strings.TrimSuffix(text, " s"), 64)
		return strings.ReplaceAll(Time(seconds), " ", tie)
	})
	first, rest, _ := strings.Cut(what, " ")
	switch who = machineWords(who); {
	case first == "its":
		return who + "'s " + rest
	case first == "partition":
		return "there is a " + what
	case !slices.Contains([]string{"a", "the", "each"}, first):
		return who + " " + what
	case strings.Contains(what, " its "):
		return strings.Replace(what, " its ", " "+who+"'s ", 1)
	case strings.Contains(what, " it "):
		return strings.Replace(what, " it ", " "+who+" ", 1)
	}
	return "on " + who + ", " + what
}

// FaultLabel words an injected fault briefly, to stand above a plot.
func FaultLabel(e *history.Event) string {
	if chronicle.ReadFault(e.Command).Kind == 0 { // a history from elsewhere can have any text
		return e.Command
	}
	words, _, _ := strings.Cut(effectWords(chronicle.FaultWords(e)), ", which")
	words, _, _ = strings.Cut(words, "; ")
	return strings.ReplaceAll(words, tie, " ")
}

func machineWords(name string) string {
	switch faults.NodeRef(name) {
	case faults.Holder, faults.Leader, "network":
		return "the " + name
	case faults.Waiter:
		return "a waiter"
	case faults.Next:
		return "the next waiter"
	}
	return name
}

func startsWithDigit(text string) bool { return strings.IndexAny(text, "0123456789") == 0 }

// rangeOf joins two texts that differ only in numbers: "for 1 s" and "for 2 s" give "for 1 s to 2 s".
func rangeOf(low, high string) string {
	words, others := strings.Split(low, " "), strings.Split(high, " ")
	for i := range words {
		switch {
		case len(words) == len(others) && words[i] == others[i]:
		case len(words) == len(others) && startsWithDigit(words[i]) && startsWithDigit(others[i]):
			words[i] = strings.TrimRight(words[i], ",;") + " to " + others[i]
		default:
			return fmt.Sprintf("anything from %q to %q", strings.ReplaceAll(low, tie, " "), strings.ReplaceAll(high, tie, " "))
		}
	}
	return strings.Join(words, " ")
}

func span(from, to time.Duration) string {
	return Span(Time(from.Seconds()), Time(to.Seconds()))
}

// triggerWords says when a fault is injected, with numbers from those of low to those of high.
func triggerWords(kind faults.Kind, who string, low, high faults.Trigger) string {
	whose := machineWords(string(low.Node)) + "'s "
	if string(low.Node) == who {
		whose = "its "
	}
	whose += ordinalRange(low.Nth, high.Nth) + " "
	switch {
	case low.Moment == faults.AtTime && high.At == 0 && (kind.SetsClock() || kind == faults.Drop):
		return "from the start"
	case low.Moment == faults.AtTime && high.At == 0:
		return "at the start"
	case low.Moment == faults.AtTime:
		return "at " + span(low.At, high.At)
	case low.Moment == faults.AtDeadline:
		return offsetWords(low.At, high.At) + " " + whose + "lease ends"
	case low.Moment == faults.InSection:
		return "in " + whose + "critical section"
	case low.Moment == faults.InStall:
		return "in " + whose + "stall"
	case kind.StrikesRequest() || kind.StrikesReply():
		return "at " + requestWords(whose, low, high)
	case low.Moment == faults.AfterExecution:
		return "right after " + requestWords(whose, low, high)
	}
	return "just before " + requestWords(whose, low, high)
}

func offsetWords(low, high time.Duration) string {
	switch {
	case low == 0 && high == 0:
		return "when"
	case high <= 0:
		return span(-high, -low) + " before"
	case low >= 0:
		return span(low, high) + " after"
	}
	return "from " + Time(-low.Seconds()) + " before to " + Time(high.Seconds()) + " after"
}

var callWords = strings.NewReplacer("outer-release", "final release", "inner-release", "nested release")

func requestWords(whose string, low, high faults.Trigger) string {
	command := func(name string) string { return strings.ReplaceAll(name, faults.AnyCommand, "request") }
	switch call := whose + callWords.Replace(low.Call.String()); {
	case low.Moment == faults.BetweenRequests:
		return whose + command(low.Command) + " that follows a " + command(low.Previous)
	case low.Call == 0:
		return whose + command(low.Command)
	case low.Request == faults.Winning:
		return "the winning request of " + call
	default:
		return "the " + ordinalRange(low.Request, high.Request) + " request of " + call
	}
}

func ordinalRange(low, high int64) string {
	ordinal := func(n int64) string {
		suffix := "th"
		if n%100/10 != 1 && n%10 >= 1 && n%10 <= 3 {
			suffix = [...]string{"st", "nd", "rd"}[n%10-1]
		}
		return fmt.Sprint(n, suffix)
	}
	if high == 1 {
		return "first"
	}
	return rangeOf(ordinal(low), ordinal(high))
}

// shortFaults are the short names of varied faults.
var shortFaults = map[string]string{
	"skew": "clock %s offset +?", "drift": "clock %s drift +?ppm", "pause": "pause %s for ? at 1s",
}

// variedFaultWords names the number that is varied in a fault: "pause c1 for ? at 1s" gives "length of c1's pause". Any
// other text stays as it is.
func variedFaultWords(text string) string {
	fault := text
	if words := strings.Fields(text); len(words) == 2 && shortFaults[words[0]] != "" {
		fault = fmt.Sprintf(shortFaults[words[0]], words[1])
	}
	for _, values := range [][2]string{{"1s", "2s"}, {"1", "2"}, {"1%", "2%"}, {"1/2", "1/3"}, {"99", "100"}} {
		lines := strings.Replace(fault, "?", values[0], 1) + "\n" + strings.Replace(fault, "?", values[1], 1)
		both, err := faults.ParseTemplates(lines, time.Second)
		if err == nil && len(both) == 2 && strings.Contains(fault, "?") {
			return differenceWords(both[0].High(), both[1].High(), VariedOdds.MatchString(fault))
		}
	}
	return text
}

// differenceWords names the number in which two faults differ, or else their odds.
func differenceWords(one, two faults.Fault, inOdds bool) string {
	who, _ := one.Describe("")
	noun := faultkind.Of(one.Kind).Axis
	named := noun != ""
	if !named {
		noun = fmt.Sprintf("%q fault", one.Kind)
	}
	whose := map[string]string{"network": "the ", "server": "the server's ", "minority": "a minority's "}[who]
	switch noun = cmp.Or(whose, machineWords(who)+"'s ") + noun; {
	case inOdds:
		return "probability of " + noun
	case one.For != two.For: //nolint:forbidigo // it names a planned quantity, and reads no run
		return "length of " + noun
	case !slices.Equal(one.When, two.When) && slices.EqualFunc(one.When, two.When, sameTime):
		return "occurrence that triggers " + noun
	case !slices.Equal(one.When, two.When):
		return "time of " + noun
	case named && who == "network":
		return strings.TrimPrefix(noun, "the ")
	case named:
		return noun
	}
	return "size of " + noun
}

func sameTime(a, b faults.Trigger) bool { return a.At == b.At }
