package locktest

import (
	"context"
	"os"
	"os/exec"

	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// Foreign are locks that another program than a test binary runs.
type Foreign struct {
	Locks  []campaign.Description
	Worker func(ctx context.Context) *exec.Cmd
	Build  string // a file that changes whenever the locks do
}

// OpenForeign is Open for such locks. load is given a directory that lasts until Close, and may start the first worker.
func (p *Package) OpenForeign(load func(directory string, runs *campaign.TestBinary) (Foreign, error)) (err error) {
	if p.temporary, err = os.MkdirTemp("", "picklock-"); err != nil {
		return err
	}
	foreign, err := load(p.temporary, &p.runs)
	if err != nil {
		return err
	}
	p.Locks, p.Build, p.worker = foreign.Locks, foreign.Build, foreign.Worker
	p.register()
	return nil
}
