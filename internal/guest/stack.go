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

// refuse ends the run without a verdict. The reason is one line, so it has only the two ends of the stack.
func (m *machine) refuse(reason, stack string) {
	switch frames := parseStack(stack); {
	case len(frames) == 1:
		reason += fmt.Sprintf(" (%s)", lockcode.Site(frames[0]))
	case len(frames) > 1:
		reason += fmt.Sprintf(" (%s, called from %s)", lockcode.Site(frames[0]), lockcode.Site(frames[len(frames)-1]))
	}
	m.process.Abort(lockcode.Unsupported, reason, stack)
}
