package story

import (
	"fmt"
	"path"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/internal/visible"
)

// Limits on the length of a story. Once there are more than comfortableSteps, all steps beside the matter go, and then
// as many as it takes of those that only round it off.
const (
	maxSteps         = 15
	comfortableSteps = 12
)

// Story is a violation told in words: what was broken, by which known mechanism if by one, and how it came to it, step
// by step.
type Story struct {
	Title    string // the run: property, scenario, implementation, seed
	Headline string // what was violated, in one sentence
	// Mechanism names the known way in which it happened, empty where none is known.
	Mechanism  string
	Steps      []Step
	Omitted    int    // how many steps that matter less were left out
	Conclusion string // the cause; empty unless the run shows it
	// Source is the line of the lock to look at first; zero if none is known.
	Source Source
	// Sections follow the steps verbatim: the data on the servers, call stacks, the lock's output.
	Sections []Section
}

// Section is a block of lines under a title.
type Section struct {
	Title string
	Lines []string
}

// Source is a line in the code of a lock.
type Source struct {
	File     string // as it was compiled, which is an absolute path without -trimpath
	Line     int
	Function string
}

// String renders the position as "lock.go:45", and an unknown one as "".
func (s Source) String() string {
	if s.File == "" {
		return ""
	}
	return visible.Line(fmt.Sprintf("%s:%d", path.Base(s.File), s.Line))
}

// Step is one thing that happened.
type Step struct {
	Number int
	Time   time.Duration // simulated time since the start of the run
	Who    string        // the machine that did it or to which it happened
	Clock  string        // what a clock showed that matters and that was wrong, such as "own clock 12.003 s"
	Text   string        // what it did or believed
	Event  int64         // index of the event in the history, 0 for the end of a lease or of a fault

	Machine string // Who without thread or incarnation
	Source  Source // where the request was sent from, or where the call is blocked
	// Of a request, whose Time is that of its execution:
	Server, Command, Reply string
	Sent                   time.Duration
	Detail                 string // the commands of its script or transaction
}

// Tell tells a violation. The finding says by which mechanism it came about and may be nil. Equal arguments give equal
// stories.
func Tell(
	tl *checker.Timeline, property checker.Property, violation checker.Violation, finding *mechanism.Finding,
) Story {
	t := newTeller(tl, violation, finding)
	story := Story{Title: title(&tl.Header, property), Headline: headline(violation)}
	if finding != nil {
		story.Mechanism = fmt.Sprintf("%s (%s): %s", finding.Mechanism.Name, finding.Mechanism.Ref, finding.Mechanism.About)
	}
	candidates := t.candidates()
	kept := trim(candidates)
	story.Omitted = len(candidates) - len(kept)
	for i := range kept {
		kept[i].Number = i + 1
		story.Steps = append(story.Steps, kept[i].Step)
	}
	story.Conclusion = t.conclusion()
	return story.visible()
}

// visible renders what others have named, such as locks and scenarios, so that it does nothing where a story is shown.
func (s Story) visible() Story {
	s.Title, s.Headline, s.Mechanism = visible.Line(s.Title), visible.Line(s.Headline), visible.Line(s.Mechanism)
	s.Conclusion = shortNodes(visible.Line(s.Conclusion))
	for i := range s.Steps {
		step := &s.Steps[i]
		step.Who, step.Clock = visible.Line(step.Who), visible.Line(step.Clock)
		step.Text = shortNodes(visible.Line(step.Text))
	}
	return s
}

// protected is what go-zookeeper and Curator put in front of the name of a node, to find it again.
var protected = regexp.MustCompile(`\b_c_([0-9a-f]{4})[0-9a-f]{28}-`)

// shortNodes leaves of each such mark as much as tells one node from another.
func shortNodes(text string) string { return protected.ReplaceAllString(text, "_c_$1..-") }

// title names the run that a story is from, as far as the history says.
func title(header *history.Header, property checker.Property) string {
	text, run := string(property)+" violated", header.Name()
	if header.Scenario != "" {
		run = "scenario " + run
	}
	if run != "" {
		text += ": " + run
	}
	return text
}

// Layout of a story as text.
const (
	textWidth  = 104
	clockTitle = "lease clock"
)

// String renders the story as plain text that ends with a newline.
func (s Story) String() string {
	var b strings.Builder
	wrap(&b, s.Headline, 0)
	b.WriteString("\n" + s.Title + "\n")
	if s.Mechanism != "" {
		wrap(&b, "How: "+s.Mechanism, 0)
	}
	b.WriteByte('\n')
	s.writeSteps(&b)
	if s.Omitted > 0 {
		fmt.Fprintf(&b, "\n(%s left out that matter%s less.)\n", quantity.Plural(int64(s.Omitted), "step"),
			map[bool]string{true: "s", false: ""}[s.Omitted == 1])
	}
	if s.Conclusion != "" {
		b.WriteByte('\n')
		wrap(&b, s.Conclusion, 0)
	}
	return b.String()
}

func (s Story) writeSteps(b *strings.Builder) {
	timeWidth, whoWidth := 0, 0
	for _, step := range s.Steps {
		timeWidth = max(timeWidth, len(quantity.Seconds(step.Time)))
		whoWidth = max(whoWidth, utf8.RuneCountInString(step.Who))
	}
	leaseClock := false
	for _, step := range s.Steps {
		head := fmt.Sprintf("%2d. %*s  %s%s  ", step.Number, timeWidth, quantity.Seconds(step.Time), step.Who,
			strings.Repeat(" ", whoWidth-utf8.RuneCountInString(step.Who)))
		text := step.Text
		if step.Clock != "" {
			text += " [" + step.Clock + "]"
		}
		leaseClock = leaseClock || strings.Contains(text, clockTitle)
		b.WriteString(head)
		wrapFrom(b, text, utf8.RuneCountInString(head))
	}
	if leaseClock {
		b.WriteString(
			"\nThe lease clock is the clock that decides when a lease is over. The first column is simulated time.\n",
		)
	}
}

// wrap writes a paragraph with an indent.
func wrap(b *strings.Builder, text string, indent int) {
	b.WriteString(strings.Repeat(" ", indent))
	wrapFrom(b, text, indent)
}

// seconds matches a number with its unit.
var seconds = regexp.MustCompile(`(\d) (s\b)`)

// wrapFrom writes a paragraph whose first line has already come as far as the indent. It keeps numbers and units
// together, and begins no line with two colons, where the log of a build would take them for a command.
func wrapFrom(b *strings.Builder, text string, indent int) {
	const space = "\x00" // one at which no line ends
	text = strings.ReplaceAll(seconds.ReplaceAllString(text, "$1"+space+"$2"), " ::", space+"::")
	column := indent
	for i, word := range strings.Fields(text) {
		width := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case column+1+width > textWidth:
			b.WriteString("\n" + strings.Repeat(" ", indent))
			column = indent
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(strings.ReplaceAll(word, space, " "))
		column += width
	}
	b.WriteByte('\n')
}
