package driver

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/gate"
	"github.com/picklock-dev/picklock/internal/harness/launch"
	"github.com/picklock-dev/picklock/internal/harness/live"
	"github.com/picklock-dev/picklock/internal/harness/live/pace"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// messageWriter sends each write as a message of one kind.
type messageWriter struct {
	kind launch.Kind
	send func(launch.Message)
}

func (w messageWriter) Write(text []byte) (int, error) {
	w.send(launch.Message{Kind: w.kind, Text: string(text)})
	return len(text), nil
}

func (tr *trial) writer(kind launch.Kind) messageWriter { return messageWriter{kind, tr.send} }

func (tr *trial) log(text string) { tr.send(launch.Message{Kind: launch.Log, Text: text}) }

func (tr *trial) fail(text string) { tr.send(launch.Message{Kind: launch.Error, Text: text}) }

// note logs what the test is busy with. Without -v it would appear only afterwards, in the failure.
func (tr *trial) note(format string, args ...any) {
	if tr.Verbose {
		fmt.Fprintf(tr.writer(launch.Progress), format+"\n", args...)
	}
}

// progress notes the state of a stage, if a line is due.
func (tr *trial) progress(stage, state string) {
	if now := time.Now(); tr.pace.Due(now, stage) {
		tr.note("%v: %s", now.Sub(tr.pace.Began).Round(time.Second), state)
	}
}

// announce prints a line at once, also without -v.
func (tr *trial) announce(line string) {
	if tr.Verbose {
		tr.note("%s", visible.Line(line))
	} else {
		tr.tell(visible.Line(line))
	}
}

// tell prints lines that are seen without -v too, also if the test passes.
func (tr *trial) tell(lines ...string) {
	for _, line := range lines {
		fmt.Fprintln(tr.writer(launch.Stderr), "picklock:", line)
	}
}

// The methods below make a trial the console of its gate.

func (tr *trial) While(stage gate.Stage, work func()) {
	pace.While(work, func() { tr.progress(string(stage), string(stage)) })
}

func (tr *trial) Retried(f gate.LastFailure) { tr.announce(f.String()) }

func (tr *trial) Warn(err error) { tr.announce(err.Error()) }

// Progress prints each defect when it is first seen and, with -v, how far the campaign has come.
func (tr *trial) Progress(now campaign.Progress) {
	switch {
	case now.Preparing != nil:
		tr.progress(live.Preparation(now.Preparing))
	case now.Sighted != nil:
		tr.announce(live.Sighting(now.Sighted))
	case now.Untestable != nil:
		tr.announce(live.Untestable(now.Untestable))
	case now.Slow != nil:
		tr.announce(live.Slow(now.Slow))
	case tr.budget > 0: // it decides how many run
		tr.progress("running", "ran "+quantity.Plural(now.Done, "seed"))
	default:
		tr.progress("running", fmt.Sprintf("ran %d of %s", now.Done, quantity.Plural(now.All, "seed")))
	}
}
