package search

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/textfile"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// readFile reads a replay file or a script.
func readFile(name string) (string, error) {
	text, err := textfile.Read(name, textfile.MaxReplay)
	if err != nil {
		return "", fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// lines reads a replay file or a script, line by line.
type lines struct {
	name  string
	lines []string
	read  int // the number of the line that was read last
}

func newLines(name, text string) *lines {
	return &lines{name: name, lines: strings.Split(textfile.Clean(text), "\n")}
}

func (l *lines) more() bool { return l.read < len(l.lines) }

// line returns the next line as written.
func (l *lines) line() string {
	if !l.more() {
		return ""
	}
	l.read++
	return l.lines[l.read-1]
}

// statement returns the next line that is neither blank nor a comment, with single spaces between its words. It
// returns "" at the end of the text.
func (l *lines) statement() string {
	for l.more() {
		if words := strings.Fields(l.line()); len(words) > 0 && words[0][0] != '#' {
			return strings.Join(words, " ")
		}
	}
	return ""
}

// block reads the lines up to the next ----.
func (l *lines) block() (string, error) {
	from := l.read
	for l.more() {
		if l.line() == scriptEnd {
			return strings.Join(l.lines[from:l.read-1], "\n") + "\n", nil
		}
	}
	return "", l.fail("no line of %s follows", scriptEnd)
}

// fail makes an error about the line that was read last.
func (l *lines) fail(format string, args ...any) error {
	return fmt.Errorf("%s:%d: %s", l.name, max(l.read, 1), fmt.Sprintf(format, args...))
}

// quoteShort quotes a statement, or its beginning.
func quoteShort(line string) string {
	if line == "" {
		return "the file ends here"
	}
	return strconv.Quote(visible.Short(line))
}
