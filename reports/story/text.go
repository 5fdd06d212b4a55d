package story

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

const (
	textWidth = 112
	// leastText is the room that the text of a step needs beside its head.
	leastText = 40
)

// page is text under construction.
type page struct {
	strings.Builder

	width  int
	narrow bool // nothing may be wider
}

// String renders the story as plain text that ends with a newline. Its cause has all facts.
func (s Story) String() string { return s.text(0, s.Flaw, s.Facts) }

// Wrapped is String with a short cause, for a terminal with so many columns; 0 = the width is not known.
func (s Story) Wrapped(columns int) string {
	headline, facts := s.shortCause()
	return s.text(columns, headline, facts)
}

// Advice follows a story, with the name of its defect and the fix. Either may be empty.
func Advice(defect, fix string, columns int) string {
	b := newPage(columns)
	b.item("defect: ", visible.Line(defect))
	b.item("fix: ", visible.Line(fix))
	return b.String()
}

func newPage(columns int) *page {
	return &page{width: min(cmp.Or(columns, textWidth), textWidth), narrow: columns > 0}
}

func (s Story) text(columns int, flaw string, facts []Fact) string {
	b := newPage(columns)
	b.wrap(s.Headline, 0)
	b.WriteByte('\n')
	if s.Title != "" {
		b.line(s.Title, 0)
		b.WriteByte('\n')
	}
	s.writeSteps(b)
	if s.Omitted > 0 {
		fmt.Fprintf(b, "    (%s omitted)\n", quantity.Plural(s.Omitted, "step"))
	}
	for _, section := range s.Sections {
		b.WriteString("\n" + section.Title + ":\n")
		for _, line := range section.Lines {
			b.line(line, 4)
		}
	}
	if s.Conclusion != "" || s.Mechanism != "" {
		b.WriteByte('\n')
	}
	if len(s.Facts) == 0 {
		flaw = s.Conclusion
	}
	b.item("cause: ", flaw)
	for _, fact := range facts {
		b.item("       - ", fact.Text)
	}
	b.item("pattern: ", s.Mechanism)
	return b.String()
}

// item writes a paragraph behind a label, unless it is empty.
func (b *page) item(label, text string) {
	if text != "" {
		b.WriteString(label)
		b.wrapFrom(text, len(label))
	}
}

func (s Story) writeSteps(b *page) {
	timeWidth, whoWidth, sourceWidth := 0, 0, 0
	for _, step := range s.Steps {
		timeWidth = max(timeWidth, len(quantity.Seconds(step.Time)))
		whoWidth = max(whoWidth, utf8.RuneCountInString(step.Who))
		if source := step.Source.String(); source != "" {
			sourceWidth = max(sourceWidth, utf8.RuneCountInString(source)+2)
		}
	}
	for _, step := range s.Steps {
		head := fmt.Sprintf("%2d. %*s  %-*s  %-*s", step.Number, timeWidth, quantity.Seconds(step.Time), whoWidth,
			step.Who, sourceWidth, step.Source)
		text, indent := step.Text, utf8.RuneCountInString(head)
		if step.Clock != "" {
			text += " [" + step.Clock + "]"
		}
		if b.narrow && b.width-indent < leastText {
			indent = 6
			head = strings.TrimRight(head, " ") + "\n" + strings.Repeat(" ", indent)
		}
		b.WriteString(head)
		b.wrapFrom(text, indent)
		if step.Detail != "" {
			b.wrap("ran "+step.Detail, indent+2)
		}
	}
}

// line writes a line as it is, unless a terminal would break it inside a word.
func (b *page) line(text string, indent int) {
	b.WriteString(strings.Repeat(" ", indent))
	if b.narrow && indent+utf8.RuneCountInString(text) > b.width {
		b.wrapFrom(text, indent)
	} else {
		b.WriteString(text + "\n")
	}
}

// wrap writes a paragraph with an indent.
func (b *page) wrap(text string, indent int) {
	b.WriteString(strings.Repeat(" ", indent))
	b.wrapFrom(text, indent)
}

// seconds matches a number with its unit.
var seconds = regexp.MustCompile(`(\d) (s\b)`)

// wrapFrom writes a paragraph whose first line has already come as far as the indent. It keeps numbers and units
// together.
func (b *page) wrapFrom(text string, indent int) {
	const space = "\x00" // one at which no line ends
	words := strings.Fields(seconds.ReplaceAllString(text, "$1"+space+"$2"))
	lines := strings.Join(table.Lines(b.width-indent, "", "", words), "\n"+strings.Repeat(" ", indent))
	b.WriteString(strings.ReplaceAll(lines, space, " "))
	b.WriteByte('\n')
}
