package declared

import (
	"errors"
	"fmt"
	"slices"
)

// ErrNotExtended is the refusal of an extension in a language whose locks return false for that.
var ErrNotExtended = errors.New("extend returned false")

// ErrorSink is a StandIn that is told of a guest's errors.
type ErrorSink interface {
	// Raised is for one that has ended a background task, and which no call returns.
	Raised(err error)
	// Misused is for a programming error that a client library has raised, and that is about to end a call.
	Misused(message, stack string)
}

// Option is the name of a field of a declaration, as an argument of BadTime.
type Option string

// TimeError says that a declared time is missing or out of range.
type TimeError struct {
	format string
	args   []any
}

// BadTime is fmt.Errorf for a TimeError.
func BadTime(format string, args ...any) error { return &TimeError{format, args} }

func (e *TimeError) Error() string { return fmt.Sprintf(e.format, e.args...) }

// Spelled is the message with its options as another language spells them.
func (e *TimeError) Spelled(spell func(string) string) string {
	args := slices.Clone(e.args)
	for i, arg := range args {
		if name, is := arg.(Option); is {
			args[i] = spell(string(name))
		}
	}
	return fmt.Sprintf(e.format, args...)
}
