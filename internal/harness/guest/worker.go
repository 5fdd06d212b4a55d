package guest

import (
	"context"
	"encoding/json"
	"io"

	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Greeting is what a Worker answers before it reads tasks, if it is asked for a part of it.
type Greeting struct {
	Introduction Introduction
	Sample       Sample
	// Serves says that the worker goes on.
	Serves bool
}

// Worker runs a campaign's tasks on the locks of one guest. It needs a process of its own.
type Worker struct {
	Introduces bool // greet with what the file declares
	Samples    bool // greet with the hash of a short run of each lock
}

// Serve starts the guest, and answers tasks until they end.
func (w Worker) Serve(ctx context.Context, launch Launch, tasks io.Reader, answers io.Writer) (err error) {
	var g *Guest
	var hello Greeting
	if w.Introduces {
		g, hello.Introduction = introduce(ctx, launch)
	} else {
		g, err = Start(ctx, launch)
	}
	if err != nil {
		return err
	}
	if g != nil {
		defer g.Close()
		g.ShareProcessor()
	}
	if g != nil && w.Samples {
		hello.Sample, err = g.Sample()
		if err != nil {
			return err
		}
	}
	hello.Serves = g.canServe()
	if w.Introduces || w.Samples {
		err = json.NewEncoder(answers).Encode(hello)
		if err != nil || !hello.Serves {
			return err
		}
	}
	worker := campaign.NewWorker(tasks, answers)
	worker.Afresh = func(run func()) error { return g.Afresh(ctx, run) }
	for _, lock := range g.Locks {
		worker.Locks = worker.Locks.With(lock.Entry)
	}
	_, err = worker.Serve("")
	return err
}
