// Package usage marks the errors that are mistakes on the command line.
package usage

import "fmt"

// Error is a mistake for which the help of the command is the place to look.
type Error struct{ error }

func (e Error) Unwrap() error { return e.error }

// Errorf formats an Error.
func Errorf(format string, args ...any) error { return Error{fmt.Errorf(format, args...)} }
