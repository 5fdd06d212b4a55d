package verify

import (
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/story"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
)

// Steps checks the steps of a counterexample against the fully traced run that it explains:
//
//   - A request has an entry in the evidence with its client, server, command, reply and times, and the trace has the
//     messages of that entry.
//   - Times do not go back, and each server's requests are in its order, unless neither of two changed anything.
//   - Every fault up to the violation is a step.
//
// It reads the steps as a user would, and shares no code with what has made them.
func Steps(o *runner.Outcome, s story.Story) error {
	if o.Evidence == nil {
		return errNoEvidence
	}
	shown := map[int]bool{} // by entry: whether a step has shown it as executed
	last := s.Violation.From
	for i, step := range s.Steps {
		if last = max(last, step.Time); i > 0 && step.Time < s.Steps[i-1].Time {
			return fmt.Errorf("step %d is earlier than the one before", step.Number)
		}
		if step.Command == "" {
			continue
		}
		if err := checkRequests(o, step, shown); err != nil {
			return fmt.Errorf("step %d (%s): %w", step.Number, step.Text, err)
		}
	}
	return faultsAreShown(o.Timeline.Events, s.Steps, last)
}

var errNoEvidence = errors.New("the run has no evidence: it is too long, or was not fully traced")

func faultsAreShown(events []history.Event, steps []story.Step, until time.Duration) error {
	stalls := map[string]bool{} // each is injected again and again
	for _, e := range events {
		if e.F != history.FaultApplied || e.Time > until || stalls[e.Command] {
			continue
		}
		stalls[e.Command] = strings.HasPrefix(e.Command, "stall ")
		if !slices.ContainsFunc(steps, func(s story.Step) bool { return s.Event == e.Index && s.Time == e.Time }) {
			return fmt.Errorf("no step shows the fault %q at %v", e.Command, e.Time)
		}
	}
	return nil
}

// checkRequests finds the entries that a step shows, one for each server, and adds them to those that were shown.
func checkRequests(o *runner.Outcome, step story.Step, shown map[int]bool) error {
	if !strings.Contains(step.Text, step.Command+" -> "+step.Reply) {
		return fmt.Errorf("its text does not have %q and %q", step.Command, step.Reply)
	}
	log, replies := o.Evidence.Entries, repliesOf(step, o.Evidence)
	if _, has := replies[step.Server]; !has {
		return fmt.Errorf("it has no reply of %s", step.Server)
	}
	for _, server := range slices.Sorted(maps.Keys(replies)) {
		i := 0
		for ; i < len(log); i++ {
			if _, taken := shown[i]; !taken && log[i].Server == server && shows(step, replies[server], &log[i]) {
				break
			}
		}
		if i == len(log) {
			return fmt.Errorf("%s got no such request from %s then, or gave another reply", server, step.Machine)
		}
		if err := isTraced(o.Trace.Entries, &log[i]); err != nil {
			return err
		}
		shown[i] = !strings.HasPrefix(replies[server], "no reply")
		for k := i + 1; k < len(log) && shown[i]; k++ {
			if shown[k] && log[k].Server == server && len(log[i].Changes)+len(log[k].Changes) > 0 {
				return fmt.Errorf("%s executed it before %v, which an earlier step shows", server, log[k].Args)
			}
		}
	}
	return nil
}

// repliesOf splits "redis1: OK, redis2: nil" by server.
func repliesOf(step story.Step, log *evidence.Log) map[string]string {
	servers := map[string]bool{}
	for i := range log.Entries {
		servers[log.Entries[i].Server] = true
	}
	replies, server := map[string]string{}, ""
	for part := range strings.SplitSeq(step.Reply, ", ") {
		if name, reply, named := strings.Cut(part, ": "); named && servers[name] {
			server, replies[name] = name, reply
		} else if server == "" {
			return map[string]string{step.Server: step.Reply}
		} else {
			replies[server] += ", " + part
		}
	}
	return replies
}

// joined is how much later than the first the other servers of a step may have executed its request.
const joined = 10 * time.Millisecond

// shows reports whether a step, with its reply from the entry's server, is true of an entry.
func shows(step story.Step, reply string, e *evidence.Entry) bool {
	if e.Client != step.Machine || len(e.Args) == 0 {
		return false
	}
	at := e.Time
	if reply == "no reply yet" && e.Time > step.Time { // it shows when the request blocked, or else when it was sent
		if at = e.Blocked; at == 0 || at > step.Time+joined {
			at = e.Sent
		}
	}
	if e.Server == step.Server && (at != step.Time || e.Sent != step.Sent) || at < step.Time || at > step.Time+joined {
		return false
	}
	args := e.Args
	if strings.HasPrefix(strings.ToUpper(args[0]), "EVAL") && len(args) > 2 {
		args = slices.Concat(args[:1], []string{"script"}, args[3:])
	}
	verb, rest, _ := strings.Cut(step.Command, " ")
	if !strings.EqualFold(verb, args[0]) || !abbreviates(unquoted(rest), strings.Join(args[1:], " ")) {
		return false
	}
	switch reply, lost := strings.CutSuffix(reply, " [not received]"); {
	case reply == "no reply yet" && e.Time > step.Time:
		return true
	case e.Kind == evidence.Unanswered:
		return reply == "no reply"
	default:
		return lost == (e.Arrived == 0) && abbreviates(reply, e.Reply)
	}
}

var quoted = regexp.MustCompile(`(^| )"(\\.|[^"\\])*"`)

// unquoted removes the quotes around arguments that are empty or have spaces.
func unquoted(arguments string) string {
	return quoted.ReplaceAllStringFunc(arguments, func(match string) string {
		space, word, _ := strings.Cut(match, `"`)
		if plain, err := strconv.Unquote(`"` + word); err == nil && (plain == "" || strings.ContainsAny(plain, " \n\t")) {
			return space + plain
		}
		return match
	})
}

// notation matches what docs/guides/counterexamples.md lists as short for something: a cut, a decoded record, a Unix
// time.
var notation = regexp.MustCompile(`\.\.(#\d+)?|and \d+ more$|<c\d[^>]*>|@-?\d+\.\d{3}s`)

// start is what a right clock shows at simulated time 0.
var start = time.Date(2000, 1, 1, 1, 0, 0, 0, time.UTC)

// abbreviates reports whether a text of a step stands for the full one.
func abbreviates(short, full string) bool {
	pattern, end := "", 0
	for _, at := range notation.FindAllStringIndex(short, -1) {
		stands := ".*"
		if seconds, err := time.ParseDuration(short[at[0]+1 : at[1]]); err == nil && short[at[0]] == '@' {
			stands = strconv.FormatInt(start.Add(seconds).UnixMilli(), 10)
		}
		pattern, end = pattern+regexp.QuoteMeta(short[end:at[0]])+stands, at[1]
	}
	matches, _ := regexp.MatchString("^"+pattern+regexp.QuoteMeta(short[end:])+"$", visible.Line(full))
	return matches
}

// isTraced finds the messages of a request and of its reply.
func isTraced(trace []sim.Entry, e *evidence.Entry) error {
	find := func(kind sim.Kind, from, to string, test func(sim.Entry) bool) bool {
		return slices.ContainsFunc(trace, func(m sim.Entry) bool {
			return m.Kind == kind && m.From == from && m.To == to && test(m)
		})
	}
	// A pause may keep a request in its machine.
	left := func(at time.Duration) bool { return at == e.Sent || at > e.Sent && len(e.Faults) > 0 }
	if e.Kind == evidence.Unanswered {
		if !find(sim.KindSend, e.Client, e.Server, func(m sim.Entry) bool { return left(m.Time) && asks(m.Text, e) }) &&
			len(e.Faults) == 0 {
			return fmt.Errorf("the trace has no such request that left at %v", e.Sent)
		}
		return nil
	}
	if !find(sim.KindDeliver, e.Client, e.Server, func(m sim.Entry) bool {
		inPieces := e.Sent == e.Time && m.Time == e.Time
		return inPieces || m.Time <= e.Time && m.Cause > 0 && left(trace[m.Cause-1].Time) && asks(m.Text, e)
	}) {
		return fmt.Errorf("the trace has no such request that left at %v and had arrived by %v", e.Sent, e.Time)
	}
	if !slices.ContainsFunc(trace, func(m sim.Entry) bool { return m.Time == e.Time }) {
		return fmt.Errorf("in the trace nothing happens at %v", e.Time)
	}
	if e.Arrived != 0 && !find(sim.KindDeliver, e.Server, e.Client, func(m sim.Entry) bool {
		return m.Time == e.Arrived && answers(m.Text, e)
	}) {
		return fmt.Errorf("the trace has no such reply that arrived at %v", e.Arrived)
	}
	return nil
}

// asks reports whether a message has the request. The trace joins those of a pipeline with semicolons.
func asks(text string, e *evidence.Entry) bool {
	return strings.Contains("; "+text, "; "+e.Args[0]) && has(text, e.Args)
}

// answers reports whether a message has the reply.
func answers(text string, e *evidence.Entry) bool {
	raw, err := strconv.Unquote(text)
	return err == nil && has(raw, e.Items) && (onZooKeeper(raw) || strings.Contains(raw, e.Error))
}

// onZooKeeper reports whether bytes begin with a length. Then commands and errors are numbers in them.
func onZooKeeper(raw string) bool { return strings.HasPrefix(raw, "\x00") }

// has reports whether bytes contain words in order. The evidence writes binary ones in hexadecimal.
func has(raw string, words []string) bool {
	for _, word := range words {
		if binary, err := hex.DecodeString(strings.TrimPrefix(word, "0x")); err == nil && !strings.Contains(raw, word) {
			if word = string(binary); utf8.ValidString(raw) {
				word = string([]rune(word)) // a worker's trace has lost the invalid bytes of a request
			}
		}
		var found bool
		if _, raw, found = strings.Cut(raw, word); !found {
			return false
		}
	}
	return true
}
