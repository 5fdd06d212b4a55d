package reports

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/checker/porcupinepage"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

// Run is all that is kept of one run.
type Run struct {
	Timeline *timeline.Timeline
	Verdicts []checker.Verdict
	Findings []mechanism.Finding
	// Trace writes what the engine traced, line by line; nil when there is no trace to keep.
	Trace func(io.Writer) error
	// Replay is the text of the file by which the run can be repeated.
	Replay string
	// Scenario is the scenario's own file; nil for one that comes with the program.
	Scenario []byte
	// Script is the run as a text to change and to run again; empty = there is none.
	Script string
	// Output is what the lock logged and printed; empty = nothing.
	Output string
	Hash   uint64
	Story  *story.Story // nil when nothing was violated
	// Defect is the name of the defect that Story shows; empty = it has none.
	Defect string
	// Fix says what to change for that defect; empty = no fix is known.
	Fix string
	// Rating is the level, effect and precondition of that defect over its campaign; empty = unknown.
	Rating string
	// Result is what a cell of the table would call the violation of a measurement. It heads the page.
	Result string
	// UnexcusedVerdicts are Porcupine's verdicts on a measurement with an overlap, and nil for any other run.
	UnexcusedVerdicts map[checker.Property]checker.Result
	// Visualization writes Porcupine's page of the violation that Story shows, or nothing. It may be nil.
	Visualization func(io.Writer) error
	// Strategy is the one that chose the run's timing; empty = the usual one.
	Strategy string
	// Evidence is that of a fully traced run, and nil otherwise.
	Evidence *evidence.Log
	// ShrunkFrom is the seed in which the violation of a shrunk run was found; nil for any other run.
	ShrunkFrom *uint64
	// Origin is for WriteFolder. A draft gets it from Publish.
	Origin Origin
	// Plots makes the folder of the run's plots; nil = there are none. The command uses chart.WritePlots.
	Plots func(dir string, run *Run) error
}

// The names in a run's folder.
const (
	replayFile   = "replay.txt"
	historyFile  = "history.jsonl"
	traceFile    = "trace.jsonl"
	verdictFile  = "verdict.json"
	storyFile    = "story.txt"
	outputFile   = "output.txt"
	pageFile     = "report.html"
	diagramFile  = "story.mmd"
	sequenceFile = "sequence.txt"
	searchFile   = "linearizability.html"
	scenarioFile = "scenario.yaml"
	scriptFile   = "shrunk.txt"
	plotsFolder  = "plots"
	shrunkFolder = "shrunk" // the folder of the same violation, shrunk
	dataFolder   = "data"
)

// filler writes the files of a run into a folder. After an error it writes nothing more.
type filler struct {
	dir string
	err error
}

func (f *filler) write(name string, wanted bool, write func(io.Writer) error) {
	if f.err != nil || !wanted {
		return
	}
	if err := disk.WriteFile(filepath.Join(f.dir, name), write); err != nil {
		f.err = fmt.Errorf("%s: %w", name, err)
	}
}

// Draft writes all files of a run into an empty directory. A trace that cannot be read is worth keeping all the same:
// page and plots then show what the history tells, and the page says why.
func Draft(dir string, run Run) error {
	if run.Timeline == nil {
		return errors.New("the run has no history")
	}
	f := &filler{dir: dir}
	f.write(replayFile, run.Replay != "", disk.Text(run.Replay))
	f.write(historyFile, true, func(w io.Writer) error { return history.Encode(w, run.Timeline.History) })
	var traced bytes.Buffer
	f.write(traceFile, run.Trace != nil, func(w io.Writer) error { return run.Trace(io.MultiWriter(w, &traced)) })
	f.write(verdictFile, true, func(w io.Writer) error { return writeVerdict(w, &run) })
	f.write(scenarioFile, run.Scenario != nil, disk.Text(string(run.Scenario)))
	f.write(scriptFile, run.Script != "", disk.Text(run.Script))
	f.write(outputFile, run.Output != "", disk.Text(run.Output))
	if f.err != nil {
		return f.err
	}
	trace, unread := spacetime.ReadTrace(&traced)
	page := page.WithEvidence(run.Timeline, run.Verdicts, run.Story, trace, run.Evidence)
	page.Result = run.Result
	if page.Story != nil {
		page.Story.Defect, page.Story.Rating, page.Story.Fix = run.Defect, run.Rating, run.Fix
		onZooKeeper := run.Evidence != nil && run.Evidence.ZooKeeper
		page.Story.CodeFile, page.Story.Code = repair.CodeFor(run.Defect, onZooKeeper)
	}
	if run.Hash != 0 {
		page.Facts = append(page.Facts, spacetime.Fact{"hash", fmt.Sprintf("%016x", run.Hash)})
	}
	if unread != nil {
		page.Notices = append(page.Notices, "The trace could not be read: "+unread.Error()+".")
	}
	page.Seed = fmt.Sprint("Seed ", run.Timeline.Header.Seed)
	if run.ShrunkFrom != nil {
		page.Seed = fmt.Sprint("Shrunk from seed ", *run.ShrunkFrom)
	} else if run.Strategy != "" {
		page.Title += ", strategy " + run.Strategy
	}
	hasSearch := run.Visualization != nil && f.writeSearch(&run)
	if hasSearch {
		page.Links = []spacetime.Link{{Address: searchFile, Text: "Porcupine's page"}}
	}
	f.write(pageFile, true, page.WriteHTML)
	if run.Story != nil {
		f.write(storyFile, true, disk.Text(run.Story.String()+story.Advice(run.Defect, run.Fix, 0)))
		f.write(diagramFile, true, disk.Text(page.Mermaid()))
		f.write(sequenceFile, true, disk.Text(page.Sequence()))
	}
	f.err = cmp.Or(f.err, disk.Plain(os.Mkdir(filepath.Join(dir, dataFolder), 0o777)))
	for _, d := range datasets {
		name := filepath.Join(dataFolder, d.name+".csv")
		f.write(name, true, func(w io.Writer) error { return d.write(w, run.Timeline) })
	}
	if f.err == nil && run.Plots != nil {
		if err := run.Plots(filepath.Join(dir, plotsFolder), &run); err != nil {
			return fmt.Errorf("%s: %w", plotsFolder, err)
		}
	}
	return f.err
}

// writeSearch writes Porcupine's page of the counterexample, if there is one.
func (f *filler) writeSearch(run *Run) (written bool) {
	var page bytes.Buffer
	err := run.Visualization(&page)
	if err != nil {
		f.err = cmp.Or(f.err, fmt.Errorf("%s: %w", searchFile, err))
	}
	linked := porcupinepage.WithLink(page.Bytes(), pageFile, "Back to the counterexample")
	f.write(searchFile, page.Len() > 0, disk.Text(string(linked)))
	return page.Len() > 0
}
