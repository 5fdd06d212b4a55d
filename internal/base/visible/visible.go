package visible

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Text renders a text so that nothing in it acts: control characters, with which a terminal can be painted over, marks
// that turn the direction of writing, and bytes that are no text are written as their numbers. Line ends and tabs stay.
// So is the start of a command to a build server.
func Text(text string) string {
	text = disarm(text, `\x23`)
	if strings.IndexFunc(text, acts) < 0 && utf8.ValidString(text) {
		return text
	}
	var b strings.Builder
	for i, r := range text {
		switch {
		case r == utf8.RuneError && !strings.HasPrefix(text[i:], string(utf8.RuneError)):
			fmt.Fprintf(&b, `\x%02x`, text[i])
		case !acts(r):
			b.WriteRune(r)
		case r < 0x100:
			fmt.Fprintf(&b, `\x%02x`, r)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}

// logCommand starts a command to a build server wherever it stands in a line, as in ##[error] or ##vso[task.complete].
var logCommand = regexp.MustCompile(`##[a-z]*\[`)

// disarm replaces the second character of each such command.
func disarm(text, escape string) string {
	if !strings.Contains(text, "##") {
		return text
	}
	return logCommand.ReplaceAllStringFunc(text, func(command string) string { return "#" + escape + command[2:] })
}

// JSON returns a JSON text with the same value, in which a build server finds no command.
func JSON(text string) string { return disarm(text, `\u0023`) }

// Line is Text for what must stay one line. A line that begins with two colons is a command in the log of a build, so
// the first of them is written as its number.
func Line(text string) string {
	text = strings.ReplaceAll(Cell(text), "\t", " ")
	if rest := strings.TrimLeft(text, " "); strings.HasPrefix(rest, "::") {
		return text[:len(text)-len(rest)] + `\x3a` + rest[1:]
	}
	return text
}

// Cell is Text for a cell of a table in CSV, where a row stays one line. Tabs stay.
func Cell(text string) string { return strings.ReplaceAll(Text(text), "\n", `\n`) }

// Short is the beginning of a text that a message quotes: what %q makes of it is no longer than a line can bear.
func Short(text string) string {
	const most = 60
	for i, columns := 0, 0; i < len(text); {
		_, size := utf8.DecodeRuneInString(text[i:])
		if columns += utf8.RuneCountInString(strconv.Quote(text[i:i+size])) - len(`""`); columns > most {
			return text[:i] + "..."
		}
		i += size
	}
	return text
}

func acts(r rune) bool {
	if ' ' <= r && r <= '~' { // spares most characters the search in Unicode's tables
		return false
	}
	return r != '\n' && r != '\t' && (unicode.IsControl(r) || unicode.Is(unicode.Cf, r) || r == 0x2028 || r == 0x2029 ||
		r == 0xfffe || r == 0xffff)
}
