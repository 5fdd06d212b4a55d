package page

import (
	"os"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

const (
	contextLines  = 3 // before and after the cited line of a built-in lock
	largestSource = 4 << 20
	longestLine   = 240
)

// builtIn begins the names of the functions of built-in locks.
const builtIn = "github.com/picklock-dev/picklock/impl/"

// snippet returns a source location with its text, or nil for the zero location. The page is shared, so it gets the
// file's base name and not its path, and none of a user's other lines, which can have a password.
func snippet(at story.Source) *spacetime.Source {
	if at.File == "" {
		return nil
	}
	s := &spacetime.Source{Place: at.String(), Line: at.Line}
	s.Function = at.Function[strings.LastIndexByte(at.Function, '/')+1:]
	around := 0
	if strings.HasPrefix(at.Function, builtIn) {
		around = contextLines
	}
	if lines := readLines(at.File); at.Line >= 1 && at.Line <= len(lines) {
		s.First = max(at.Line-around, 1)
		s.Lines = dedent(lines[s.First-1 : min(at.Line+around, len(lines))])
	}
	return s
}

// readLines returns nil if the file is unavailable, as it is for a binary built elsewhere. The page then says so.
func readLines(name string) []string {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() || info.Size() > largestSource {
		return nil
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil
	}
	return strings.Split(strings.TrimSuffix(strings.TrimPrefix(string(text), "\ufeff"), "\n"), "\n")
}

// dedent prepares lines for a narrow panel: it removes their common indentation and shortens very long ones.
func dedent(lines []string) []string {
	common := longestLine
	for i, line := range lines {
		line = strings.TrimRight(strings.ReplaceAll(line, "\t", "  "), " \r")
		if lines[i] = line; line != "" {
			common = min(common, len(line)-len(strings.TrimLeft(line, " ")))
		}
	}
	for i, line := range lines {
		if line = line[min(common, len(line)):]; len(line) > longestLine {
			line = strings.ToValidUTF8(line[:longestLine], "") + "…"
		}
		lines[i] = visible.Line(line)
	}
	return lines
}
