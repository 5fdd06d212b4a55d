package main

import (
	"fmt"
	"io"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/save"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/live/pace"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// console shows the progress of a gate on the standard error.
type console struct {
	out io.Writer
	bar *save.Progress
}

func (c console) While(stage gate.Stage, work func()) {
	if stage != gate.Shrinking {
		c.bar.While(string(stage), work)
		return
	}
	p := save.NewProgress(c.out, "reporting")
	defer p.End()
	pace.While(work, func() { p.Show(string(stage)) })
}

func (c console) Progress(now campaign.Progress) { c.bar.Campaign(now) }

func (c console) Retried(f gate.LastFailure) {
	c.bar.End()
	fmt.Fprintln(c.out, f)
}

func (c console) Warn(err error) {
	c.bar.End()
	cli.WriteLine(c.out, "note: ", err.Error())
}
