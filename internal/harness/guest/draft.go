package guest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// Draft is an adapter that was written by running a Python function.
type Draft struct {
	Text    string
	Summary []string // the lock and the work that were found
	Notes   []string // what the user should look into
	HasWork bool
}

// The shim searches, and needs a new world for each trial.
const (
	probeJob = `from picklock_shim.drafting import probe
class Job:
    lease = longest = 3600
    zookeeper = probe.needs_zookeeper()
    def __init__(self, m): self.m = m
    def run(self): probe.run(self.m)
`
	probeScenario = "name: draft\nclients: 1\nprogram:\n  c1: [run 1 short]\nheal: 0s\nuntil: 3 leases\n"
	mostTrials    = 2000 // far more than the search asks for
)

// WriteDraft runs FILE:FUNCTION, confined. Like a worker, this process can make no other run meanwhile.
func WriteDraft(ctx context.Context, target, runtime string, warn func(string)) (*Draft, error) {
	directory, err := os.MkdirTemp("", "picklock-draft-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(directory)
	file := File{Path: filepath.Join(directory, "probe.py"), Runtime: runtime}
	if err := os.WriteFile(file.Path, []byte(probeJob), 0o600); err != nil {
		return nil, err
	}
	launch, err := file.Prepare(ctx, directory)
	if err != nil {
		return nil, err
	}
	launch.Env = append(launch.Env, "PICKLOCK_DRAFT="+target)
	g, err := Start(ctx, launch)
	if err != nil {
		return nil, err
	}
	defer g.Close()
	if warning := g.launch.Confinement.Warning; warning != "" {
		warn(warning)
	}
	return g.runTrials(ctx)
}

func (g *Guest) runTrials(ctx context.Context) (*Draft, error) {
	for trials := 0; g.drafted == ""; trials++ {
		if trials == mostTrials || ctx.Err() != nil {
			return nil, errors.New("the search for a draft did not finish")
		}
		outcome, err := runWorkload(g.Locks[0], probeScenario)
		if err != nil {
			return nil, err
		}
		if crash, died := errors.AsType[*lockcode.Crash](outcome.Err); died {
			headline, stack, _ := strings.Cut(crash.Report, "\n")
			return nil, errors.New(headline + stackEnds(stack) + `; "picklock init python --job" writes a test to fill in`)
		}
	}
	var answer struct {
		Draft
		Error string
	}
	if err := json.Unmarshal([]byte(g.drafted), &answer); err != nil {
		return nil, err
	} else if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	return &answer.Draft, nil
}

// assumedLongest is so short that no finding about a draft depends on it.
func (d *declaration) assumedLongest() time.Duration { return min(d.Lease/10, 10*time.Second) }

// fewestTimedItems shows a lock that is renewed after the first item only.
const fewestTimedItems = 3

// timesItem counts an item of a call's work, and reports whether it takes time. Items do so until they can have
// outlasted the lease. Further ones would only keep the call from ending within its run.
func (m *machine) timesItem(call int64) bool {
	c, d := m.callNumbered(call), m.declaration
	if c == nil {
		return true
	}
	if c.items++; d.job.Longest == 0 { // no finding may depend on the assumed time
		return c.items == 1
	}
	return c.items <= fewestTimedItems || time.Duration(c.items-1)*d.job.Longest < d.Lease*3/2
}

// leftToDo says what makes a finished adapter of a draft; "" if it is none.
func (d *declaration) leftToDo() string {
	const rest = "check the work and each other GUESS, and delete picklock_draft"
	switch {
	case !d.isDraft:
		return ""
	case d.job.Longest == 0:
		return fmt.Sprintf("state longest (%v was assumed), %s", d.assumedLongest(), rest)
	}
	return rest
}
