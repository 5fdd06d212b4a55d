package guest

import (
	"fmt"
	"regexp"
	"runtime"
	"strconv"

	"github.com/picklock-dev/picklock/internal/lockcode"
)

var frameText = regexp.MustCompile(`(?m)^(.*)\n    (.+):(\d+)$`)

// parseStack reads a stack in the form of lockcode.Format, in which the shims send theirs.
func parseStack(text string) (frames []runtime.Frame) {
	for _, match := range frameText.FindAllStringSubmatch(text, -1) {
		line, _ := strconv.Atoi(match[3])
		frames = append(frames, runtime.Frame{Function: match[1], File: match[2], Line: line})
	}
	return frames
}

// framesOf is parseStack for requests. A run keeps their stacks, and a loop repeats the same few.
func (m *machine) framesOf(text string) []runtime.Frame {
	frames, known := m.stacks[text]
	if !known {
		frames = parseStack(text)
		m.stacks[text] = frames
	}
	return frames
}

// refuse ends the run without a verdict.
func (m *machine) refuse(reason, stack string) {
	m.process.Abort(lockcode.Unsupported, reason+stackEnds(stack), stack)
}

// stackEnds is as much of a stack as fits into a message of one line.
func stackEnds(stack string) string {
	switch frames := parseStack(stack); len(frames) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(" (%s)", lockcode.Site(frames[0]))
	default:
		return fmt.Sprintf(" (%s, called from %s)", lockcode.Site(frames[0]), lockcode.Site(frames[len(frames)-1]))
	}
}
