package lockcode

import (
	"errors"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// Exception is an error of the code under test whose line is known.
type Exception struct {
	Err error
	// Text has the type, the message and the causes in the language's own words.
	Text string
	At   runtime.Frame
}

func (e *Exception) Error() string { return e.Err.Error() }
func (e *Exception) Unwrap() error { return e.Err }

// Describe returns the full text of an error, and its line if that is known.
func Describe(err error) (text string, at runtime.Frame) {
	if e, located := errors.AsType[*Exception](err); located {
		return e.Text, e.At
	}
	return err.Error(), at
}

// plainStart matches an exception's type, if there is one, and the plain words with which a message begins.
var plainStart = regexp.MustCompile(
	`^(?:[\w.$]+: |runtime error: )?(?:[A-Za-z][a-z']*(?: [a-z']+){0,3}(?:[ ,;\n]|[:.] |\.?$)|[A-Za-z_.]+(?: |$))?`)

// KindOf is the part of an error's text that stays the same from seed to seed, such as "KeyError" or "runtime error:
// index out of range". It ends before the first number, quotation or wrapped error.
func KindOf(text string) string { return strings.TrimRight(plainStart.FindString(text), " ,;:.\n") }

var frameText = regexp.MustCompile(`(?m)^(.*)\n    (.+):(\d+)$`)

// Parse reads a stack in the form of Format.
func Parse(stack string) (frames []runtime.Frame) {
	for _, match := range frameText.FindAllStringSubmatch(stack, -1) {
		line, _ := strconv.Atoi(match[3])
		frames = append(frames, runtime.Frame{Function: match[1], File: match[2], Line: line})
	}
	return frames
}

// Blame picks the innermost frame that the user can edit, or else the innermost of all; zero for an empty stack.
func Blame(frames []runtime.Frame) runtime.Frame {
	if len(frames) == 0 {
		return runtime.Frame{}
	}
	editable := func(f runtime.Frame) bool { return Owns(f) && !installed.MatchString(f.File) }
	return frames[max(slices.IndexFunc(frames, editable), 0)]
}
