package guest

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// framesOf is lockcode.Parse for requests. A run keeps their stacks, and a loop repeats the same few.
func (m *machine) framesOf(text string) []runtime.Frame {
	frames, known := m.stacks[text]
	if !known {
		if frames = lockcode.Parse(text); m.isApplication {
			frames = fromApplication(frames, m.guest.launch.File)
		}
		m.stacks[text] = frames
	}
	return frames
}

var (
	installedFile = regexp.MustCompile(`/(site-packages|dist-packages|node_modules|\.)/`) // see lockcode.FileName
	clientFile    = regexp.MustCompile(`(-packages|/\.)/(redis|valkey|kazoo)/`)
)

// fromApplication drops the frames of the lock library that an application has called. Installed code that the user's
// file calls at once may be the application, unless it is a client library.
func fromApplication(frames []runtime.Frame, userFile string) []runtime.Frame {
	first := slices.IndexFunc(frames, func(f runtime.Frame) bool { return !installedFile.MatchString(f.File) })
	if first < 0 || first == len(frames)-1 && filepath.Base(frames[first].File) == userFile {
		first = slices.IndexFunc(frames, func(f runtime.Frame) bool { return !clientFile.MatchString(f.File) })
	}
	return frames[max(first, 0):]
}

// refuse ends the run without a verdict.
func (m *machine) refuse(reason, stack string) {
	m.process.Abort(lockcode.Unsupported, reason+stackEnds(stack), stack)
}

// stackEnds is as much of a stack as fits into a message of one line.
func stackEnds(stack string) string {
	switch frames := lockcode.Parse(stack); len(frames) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(" (%s)", lockcode.Site(frames[0]))
	default:
		return fmt.Sprintf(" (%s, called from %s)", lockcode.Site(frames[0]), lockcode.Site(frames[len(frames)-1]))
	}
}
