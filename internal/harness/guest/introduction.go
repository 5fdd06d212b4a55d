package guest

import (
	"context"
	"errors"

	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Introduction is what the first worker tells the command about a file. It travels as JSON.
type Introduction struct {
	// Launch starts the further guests.
	Launch            Launch
	Locks             []campaign.Description
	Sources, Warnings []string
	// Failure says why there are no locks. Unloadable is set too if the file's own code is at fault.
	Failure    string
	Unloadable *LoadError
}

// Err is nil if the file has loaded.
func (i *Introduction) Err() error {
	switch {
	case i.Unloadable != nil:
		return i.Unloadable
	case i.Failure != "":
		return errors.New(i.Failure)
	}
	return nil
}

// introduce starts the first guest of a file, and settles what the file declares. It needs a worker process. The guest
// is nil if none has started.
func introduce(ctx context.Context, launch Launch) (g *Guest, i Introduction) {
	g, err := Start(ctx, launch)
	if err == nil {
		err = g.settle()
		i.Launch, i.Sources, i.Warnings = g.launch, g.Sources, g.Warnings
		for _, lock := range g.Locks {
			i.Locks = append(i.Locks, lock.Description)
		}
	}
	if err != nil {
		i.Failure = err.Error()
		i.Unloadable, _ = errors.AsType[*LoadError](err)
	}
	return g, i
}

func (g *Guest) settle() error {
	if err := g.Rehearse(); err != nil || !g.HasUnclearInvariants() {
		return err
	}
	uses, _ := g.ObserveInvariants() // without a run, each member is taken for the option
	return g.SettleInvariants(uses)
}

// canServe reports whether a guest is alive, and confined as the further guests of its launch are.
func (g *Guest) canServe() bool {
	return g != nil && g.process.failure == nil && (g.process.guard != nil) == g.launch.Confinement.Guarded
}
