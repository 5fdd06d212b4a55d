package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

func main() { os.Exit(command()) }

// longestUnseen is how long a command goes on after the reader of its progress has gone. It then ends as after an
// interrupt, and saves what it has.
var longestUnseen = 30 * time.Second

// command runs the command line of this process. A signal ends the work in order, and a second of the same kind at
// once. The npm launcher relies on the kinds being counted apart.
func command() int {
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	for _, kind := range []os.Signal{os.Interrupt, syscall.SIGTERM} {
		signalled, stop := signal.NotifyContext(context.Background(), kind)
		context.AfterFunc(signalled, func() {
			stop()
			cancel(context.Cause(signalled))
		})
	}
	// A lost terminal can send two hangups, one from the shell and one from the kernel. Under nohup they stay ignored.
	if !signal.Ignored(syscall.SIGHUP) {
		ctx, _ = signal.NotifyContext(ctx, syscall.SIGHUP) // the end of the process stops it
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // child processes would inherit signal.Ignore
	out := &stream{file: os.Stdout}
	errOut := &stream{file: os.Stderr, onClose: func() { time.AfterFunc(longestUnseen, func() { cancel(nil) }) }}
	code := execute(ctx, os.Args[1:], streams{os.Stdin, out.writer(), errOut.writer()})
	err := out.err()
	if err != nil && code != cli.ExitInternal {
		_, _ = fmt.Fprintf(errOut, "%s: standard output: %v\n", cli.ProgramName(), cli.Cause(err))
		return cli.ExitInternal
	}
	return code
}
