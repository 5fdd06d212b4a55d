package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/sim"
)

// applicationData records where the processes of a guest keep their data. Each has private copies of the files that it
// changes, so data in a file is not shared as it is in production.
type applicationData struct {
	mutex     sync.Mutex // never held across a wait
	processes []applicationProcess
	invariant tally.Invariant
	lockKeys  []string // the declared patterns
}

type applicationProcess struct {
	declared.Application

	machine string
}

// Constructed implements declared.DataSink.
func (s standIn) Constructed(a declared.Application) {
	d := &s.run.data
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.processes = append(d.processes, applicationProcess{a, s.node.Name()})
	d.invariant.Ignored = a.IgnoredInvariant
}

// Evaluated implements declared.DataSink.
func (s standIn) Evaluated(e declared.Evaluation) (readsData bool) {
	d := &s.run.data
	d.mutex.Lock()
	defer d.mutex.Unlock()
	// An open file is taken as read only if nothing else explains where the invariant has its data from.
	reads := slices.DeleteFunc(e.Files, func(r declared.FileRead) bool { return e.Shared && r.Kind == declared.ReadOpen })
	own, missed := d.changesRead(reads, s.node.Name())
	if missed != "" {
		sim.Proxy{Process: s.process}.Abort(lockcode.Unsupported, fmt.Sprintf("the invariant reads %s, but each machine "+
			"has a private copy of that file, and another has changed its own: keep the data in m.store",
			shownPath(missed)), "")
	}
	readsData = e.Shared || own || missed != ""
	if d.invariant.Evaluations++; readsData {
		d.invariant.Reading++
	}
	return readsData
}

// changesRead reports whether some reads have seen a change by the latest process of a machine, and returns a file
// whose change by any other process they have missed.
func (d *applicationData) changesRead(reads []declared.FileRead, machine string) (own bool, missed string) {
	if len(reads) == 0 {
		return false, ""
	}
	foundReader := false
	for _, p := range slices.Backward(d.processes) {
		isReader := !foundReader && p.machine == machine
		foundReader = foundReader || isReader
		for _, change := range p.Changes() {
			if !slices.ContainsFunc(reads, func(r declared.FileRead) bool { return dependsOn(r, change) }) {
				continue
			}
			if own = own || isReader; !isReader && (missed == "" || change.Path < missed) {
				missed = change.Path
			}
		}
	}
	return own, missed
}

func dependsOn(read declared.FileRead, change declared.FileChange) bool {
	if read.Kind == declared.ReadEntry {
		return change.Entry && change.Path == read.Path
	}
	return change.Path == read.Path || change.Entry && filepath.Dir(change.Path) == read.Path
}

// report adds the facts to the account of a run that has ended.
func (d *applicationData) report(calls *tally.Calls) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	var databases []string
	changedBy := map[string]string{}
	for _, p := range d.processes {
		calls.LoopTimedOnce = calls.LoopTimedOnce || p.LoopTimedOnce()
		calls.Stubs = calls.Stubs || p.HasStubs()
		for _, change := range p.Changes() {
			if first, changed := changedBy[change.Path]; !changed {
				changedBy[change.Path] = p.machine
			} else if change.Database && first != p.machine {
				databases = append(databases, shownPath(change.Path))
			}
		}
	}
	slices.Sort(databases)
	calls.Add(&tally.Calls{PrivateDatabases: databases, Invariant: d.invariant})
}

// shownPath is relative if the file is below the working directory, which the guest has inherited.
func shownPath(path string) string {
	directory, _ := os.Getwd()                      // after an error, no path is relative
	directory, _ = filepath.EvalSymlinks(directory) // as in the guest's paths
	if relative, err := filepath.Rel(directory, path); err == nil && !strings.HasPrefix(relative, "..") {
		path = relative
	}
	return visible.Line(path)
}
