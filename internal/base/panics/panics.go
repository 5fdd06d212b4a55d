// Package panics turns a panic in picklock's own code into an error, so that it costs only the work that caused it.
package panics

import (
	"fmt"
	"runtime"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Catch runs work, and returns an error only if it panics.
func Catch(work func()) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = Describe(cause)
		}
	}()
	work()
	return nil
}

// Describe says in one line what went wrong and where. It is for the deferred function that recovers.
func Describe(cause any) error {
	message := visible.Line(strings.Join(strings.Fields(fmt.Sprint(cause)), " "))
	if place := panicPlace(); place != "" {
		message += " at " + place
	}
	return fmt.Errorf("internal error, please report it: %s", message)
}

// panicPlace is the innermost function of this program that panicked.
func panicPlace() string {
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	panicking := false
	for {
		frame, more := frames.Next()
		if panicking && !strings.HasPrefix(frame.Function, "runtime.") {
			return fmt.Sprintf("%s, line %d", frame.Function, frame.Line)
		}
		panicking = panicking || frame.Function == "runtime.gopanic"
		if !more {
			return ""
		}
	}
}
