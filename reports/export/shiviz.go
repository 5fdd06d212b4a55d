package export

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// shivizExpression is the expression with which ShiViz parses a line.
const shivizExpression = `(?<time>\S+) (?<host>\S+) (?<clock>\{\S*\}) (?<event>.*)`

// WriteShiViz writes a run as a log with vector clocks. It needs the trace, which has the causal links.
func WriteShiViz(w io.Writer, page *spacetime.Page) error {
	if !slices.ContainsFunc(page.Events, func(e spacetime.Event) bool { return e.Entry != 0 }) {
		return errors.New("ShiViz needs a trace: name a run directory with trace.jsonl, or use --trace")
	}
	hosts := hostNames(page)
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, "%s\n\n", shivizExpression)
	for i, clock := range vectorClocks(page) {
		e := &page.Events[i]
		fmt.Fprintf(out, "%s %s %s %s\n", decimalSeconds(e.Time), hosts[e.Lane+1], clockText(clock, hosts),
			lineSeparators.Replace(visible.Line(logText(page, e))))
	}
	return out.Flush()
}

// vectorClocks returns each event's clock, with an entry for the world and then one per lane. An event follows its
// cause and its predecessor on its lane.
func vectorClocks(page *spacetime.Page) [][]int {
	latest := make([]int, len(page.Lanes)+1) // by host: its latest event, plus 1
	clocks := make([][]int, len(page.Events))
	for i := range page.Events {
		e := &page.Events[i]
		clock := make([]int, len(latest))
		for _, before := range []int{latest[e.Lane+1] - 1, e.Cause} {
			if before == spacetime.None {
				continue
			}
			for host, count := range clocks[before] {
				clock[host] = max(clock[host], count)
			}
		}
		clock[e.Lane+1]++
		clocks[i], latest[e.Lane+1] = clock, i+1
	}
	return clocks
}

func clockText(clock []int, hosts []string) string {
	var parts []string
	for host, count := range clock {
		if count > 0 {
			parts = append(parts, `"`+hosts[host]+`":`+strconv.Itoa(count))
		}
	}
	return "{" + strings.Join(parts, ",") + "}"
}

// hostNames returns unique names without spaces or quotes.
func hostNames(page *spacetime.Page) []string {
	names := []string{"world"}
	for _, lane := range page.Lanes {
		name := strings.Map(func(r rune) rune {
			if unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune("-_.:/#", r) {
				return r
			}
			return '_'
		}, lane.Name)
		if name == "" {
			name = "_"
		}
		unique := name
		for n := 2; slices.Contains(names, unique); n++ {
			unique = name + "-" + strconv.Itoa(n)
		}
		names = append(names, unique)
	}
	return names
}

var logWords = map[spacetime.Kind]string{
	spacetime.Send: "send to ", spacetime.Deliver: "receive from ", spacetime.Drop: "lost from ",
	spacetime.Timer: "timer", spacetime.Node: "machine", spacetime.Note: "note", spacetime.Fault: "fault",
}

func logText(page *spacetime.Page, e *spacetime.Event) string {
	word, label := logWords[e.Kind], e.Label
	if _, isMessage := messageTitles[e.Kind]; isMessage {
		label = strings.TrimPrefix(label, "lost: ")
		if e.Peer == spacetime.None {
			word += "unknown"
		} else {
			word += page.Lanes[e.Peer].Name
		}
	}
	switch {
	case word == "" && label == "":
		return "event"
	case word == "" || label == "" || label == word:
		return word + strings.TrimPrefix(label, word)
	}
	return word + ": " + label
}

func decimalSeconds(d time.Duration) string {
	return fmt.Sprintf("%d.%09d", d/time.Second, d%time.Second)
}

// lineSeparators escapes what JavaScript treats as the end of a line.
var lineSeparators = strings.NewReplacer("\u2028", `\u2028`, "\u2029", `\u2029`)
