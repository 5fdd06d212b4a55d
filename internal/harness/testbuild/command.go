package testbuild

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
)

// Run runs a command. When it fails, what it has printed goes to messages. The end of ctx interrupts it, so that it can
// clean up.
func Run(ctx context.Context, c *exec.Cmd, messages io.Writer) error {
	var printed bytes.Buffer
	c.Stdout, c.Stderr = &printed, &printed
	if err := c.Start(); err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, func() { _ = c.Process.Signal(os.Interrupt) })
	defer stop()
	err := c.Wait()
	if err != nil && ctx.Err() == nil {
		_, _ = messages.Write(printed.Bytes())
	}
	return err
}
