package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

func main() { os.Exit(command()) }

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
	return execute(ctx, os.Args[1:], streams{os.Stdin, os.Stdout, os.Stderr})
}
