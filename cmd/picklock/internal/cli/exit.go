package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/visible"

	"github.com/picklock-dev/picklock/internal/base/usage"
)

// The exit codes. summary.ExitCode gives that of a result.
const (
	ExitExpected         = 0
	ExitViolation        = 1
	ExitUnknown          = 2
	ExitDiffers          = 3
	ExitNothingRan       = 4
	ExitNotDeterministic = 5
	ExitUsage            = 64
	ExitInternal         = 70
)

// ExitHelp lists the exit codes for the help of a command.
const ExitHelp = `Exit codes:
  0   every result is the expected one
  1   a violation was found
  2   unknown: something was not exercised often enough
  3   a result differs from the scenario's expectation or the baseline
  4   nothing ran
  5   two runs of one seed differed
  64  invalid command line or input file
  70  a run could not be finished, or an internal error occurred`

// ExitError ends the command with a code. An empty message means that all has been said.
type ExitError struct {
	Code    int
	Message string
}

func (e *ExitError) Error() string { return e.Message }

// Exit ends the command with a code when everything has been said; nil for 0.
func Exit(code int) error {
	if code == ExitExpected {
		return nil
	}
	return &ExitError{Code: code}
}

// Fail ends the command with a code and a message.
func Fail(code int, message string) error { return &ExitError{code, message} }

// Internal marks an error as a failure of the program or of the machine that it runs on.
func Internal(err error) error {
	return &ExitError{ExitInternal, err.Error()}
}

// UsageError is a mistake on the command line, for which the help of the command is the place to look.
type UsageError = usage.Error

// Usage words a mistake on the command line.
func Usage(format string, args ...any) error { return usage.Errorf(format, args...) }

// Outcome turns what a command returned into the line to print and the exit code. Errors without a code of their own
// are about the command line or a file, unless the disk is full.
func Outcome(err error) (line string, code int) {
	var e *ExitError
	switch {
	case err == nil:
		return "", ExitExpected
	case errors.As(err, &e):
		return e.Message, e.Code
	case disk.IsFull(err):
		return err.Error(), ExitInternal
	default:
		return err.Error(), ExitUsage
	}
}

// OneLine joins the lines of a message, and shows what in it would paint over a terminal.
func OneLine(message string) string {
	return visible.Line(strings.Join(strings.Fields(message), " "))
}

// Interrupted returns an error if the command was interrupted before it had a result.
func Interrupted(cmd *cobra.Command) error {
	if cmd.Context().Err() != nil {
		return &ExitError{ExitUnknown, "interrupted; nothing was written"}
	}
	return nil
}
