package reports

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/explain/evidence"
	"github.com/picklock-dev/picklock/internal/explain/repair"
	"github.com/picklock-dev/picklock/reports/page"
	"github.com/picklock-dev/picklock/reports/spacetime"
	"github.com/picklock-dev/picklock/reports/story"
)

// Run is all that is kept of one run.
type Run struct {
	Timeline *checker.Timeline
	Verdicts []checker.Verdict
	// Judging are the options with which the verdicts came about.
	Judging  checker.Options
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
	// Fix says what to change for that defect; empty = its usual fix.
	Fix string
	// Rating is the level, effect and precondition of that defect over its campaign; empty = unknown.
	Rating string
	// Result is what the run shows in the table of compare, which excuses nothing. The page then has it in place of the
	// verdicts, and draws the excused parts of holds too.
	Result string
	// UnexcusedVerdicts are Porcupine's verdicts on an overlap of that table, and Visualization writes its page of the
	// violation. Both are nil for any other run.
	UnexcusedVerdicts map[checker.Property]checker.Result
	Visualization     func(io.Writer) error
	// Evidence is that of a fully traced run, and nil otherwise.
	Evidence *evidence.Log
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
	sumsFile     = ".sha256" // of the files that a person may edit, as sha256sum reads it
)

// editable are the files that tell how to run again, and that somebody may change for that.
var editable = []string{replayFile, scenarioFile, scriptFile}

// runFiles lists all that a run's folder can hold. A folder with anything else in it is somebody else's.
var runFiles = []string{
	replayFile, historyFile, traceFile, verdictFile, storyFile, scenarioFile, scriptFile, pageFile, diagramFile,
	sequenceFile, searchFile, plotsFolder, dataFolder, shrunkFolder, sumsFile, outputFile,
}

// WriteFolder writes a run's folder. It is written beside dir under another name and renamed once it is complete, so
// that dir never holds half a run. Parent folders are made. What stands there is replaced if Replaceable allows it.
func WriteFolder(dir string, run Run) error {
	if err := writeFolder(filepath.Clean(dir), run); err != nil {
		return fmt.Errorf("cannot write the run's directory %s: %w", dir, err)
	}
	return nil
}

func writeFolder(dir string, run Run) (err error) {
	if run.Timeline == nil {
		return errors.New("the run has no history")
	}
	if dir, err = resolve(dir); err != nil {
		return err
	}
	if err := Replaceable(dir); err != nil {
		return err
	}
	made, err := makeParents(filepath.Dir(dir))
	defer func() {
		if err != nil {
			for _, parent := range slices.Backward(made) {
				_ = os.Remove(parent) // fails, rightly, once somebody else has put something there
			}
		}
	}()
	if err != nil {
		return disk.Plain(err)
	}
	partial, err := disk.MakeBeside(dir, "partial", makeFolder)
	if err != nil {
		return disk.Plain(err)
	}
	defer func() {
		if err != nil {
			_ = os.RemoveAll(partial)
		}
	}()
	if err := fill(partial, run); err != nil {
		return err
	}
	return replace(dir, partial)
}

// resolve follows a link, so that what it points to is replaced and not the link.
func resolve(dir string) (string, error) {
	target, err := filepath.EvalSymlinks(dir)
	switch {
	case err == nil:
		return filepath.Abs(target)
	case errors.Is(err, fs.ErrNotExist):
		return filepath.Abs(dir)
	}
	return "", disk.Plain(err)
}

// Replaceable refuses a folder that is not as a run has left it: it holds something else, or one of the files by which
// the run, or its shrunk form, is run again was edited. An empty folder, or none, may be replaced.
func Replaceable(dir string) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return disk.Plain(err)
	}
	for _, entry := range entries {
		if !slices.Contains(runFiles, entry.Name()) {
			return fmt.Errorf("it holds %s, which no run has written: name another directory or move it away",
				entry.Name())
		}
	}
	if sums, err := os.ReadFile(filepath.Join(dir, sumsFile)); err == nil {
		for _, name := range editable {
			if text, err := os.ReadFile(filepath.Join(dir, name)); err == nil && !bytes.Contains(sums, []byte(sum(name, text))) {
				return fmt.Errorf("its %s has been edited: name another directory or move it away", name)
			}
		}
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == shrunkFolder }) {
		if err := Replaceable(filepath.Join(dir, shrunkFolder)); err != nil {
			return fmt.Errorf("in its directory %s: %w", shrunkFolder, err)
		}
	}
	return nil
}

// sum is the line of a file in sumsFile.
func sum(name string, text []byte) string { return fmt.Sprintf("%x  %s\n", sha256.Sum256(text), name) }

// writeSums writes down what the files are that somebody may edit.
func (f *filler) writeSums() {
	var sums strings.Builder
	for _, name := range editable {
		if text, err := os.ReadFile(filepath.Join(f.dir, name)); err == nil {
			sums.WriteString(sum(name, text))
		}
	}
	f.write(sumsFile, sums.Len() > 0, disk.Text(sums.String()))
}

// makeParents makes a folder and its parents, and tells which of them were not there, outermost first.
func makeParents(dir string) (made []string, err error) {
	for p := dir; ; p = filepath.Dir(p) {
		if _, err := os.Lstat(p); err == nil || p == filepath.Dir(p) {
			break
		}
		made = append(made, p)
	}
	slices.Reverse(made)
	return made, os.MkdirAll(dir, 0o777)
}

func makeFolder(name string) error { return os.Mkdir(name, 0o777) }

// replace puts a complete folder in the place of dir. If that fails, the folder that was there is put back.
func replace(dir, complete string) error {
	if _, err := os.Lstat(dir); errors.Is(err, fs.ErrNotExist) {
		return disk.Plain(os.Rename(complete, dir))
	}
	away, err := disk.MakeBeside(dir, "old", makeFolder)
	if err != nil {
		return disk.Plain(err)
	}
	old := filepath.Join(away, "run")
	if err = os.Rename(dir, old); err == nil {
		if err = os.Rename(complete, dir); err != nil {
			err = errors.Join(err, os.Rename(old, dir))
		}
	}
	if err != nil {
		_ = os.Remove(away) // fails, rightly, where the old folder could not be put back
		return disk.Plain(err)
	}
	return disk.Plain(os.RemoveAll(away))
}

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

// fill writes all files of a run. A trace that cannot be read is worth keeping all the same: page and plots then show
// what the history tells, and the page says why.
func fill(dir string, run Run) error {
	f := &filler{dir: dir}
	f.write(replayFile, run.Replay != "", disk.Text(run.Replay))
	f.write(historyFile, true, func(w io.Writer) error { return history.Encode(w, run.Timeline.History) })
	var traced bytes.Buffer
	f.write(traceFile, run.Trace != nil, func(w io.Writer) error { return run.Trace(io.MultiWriter(w, &traced)) })
	f.write(verdictFile, true, func(w io.Writer) error { return writeVerdict(w, &run) })
	f.write(scenarioFile, run.Scenario != nil, disk.Text(string(run.Scenario)))
	f.write(scriptFile, run.Script != "", disk.Text(run.Script))
	f.write(outputFile, run.Output != "", disk.Text(run.Output))
	f.writeSums()
	if f.err != nil {
		return f.err
	}
	trace, unread := spacetime.ReadTrace(&traced)
	page := run.page(trace)
	if page.Story != nil {
		page.Story.Defect, page.Story.Rating = run.Defect, run.Rating
		onZooKeeper := run.Evidence != nil && run.Evidence.ZooKeeper
		page.Story.Fix = cmp.Or(run.Fix, repair.Usual(run.Defect, onZooKeeper))
		page.Story.CodeFile, page.Story.Code = repair.CodeFor(run.Defect, onZooKeeper)
	}
	if run.Hash != 0 {
		page.Facts = append(page.Facts, spacetime.Fact{"hash", fmt.Sprintf("%016x", run.Hash)})
	}
	if unread != nil {
		page.Notices = append(page.Notices, "The trace could not be read: "+unread.Error()+".")
	}
	f.write(pageFile, true, page.WriteHTML)
	if run.Story != nil {
		f.write(storyFile, true, disk.Text(run.Story.String()))
		f.write(diagramFile, true, disk.Text(page.Mermaid()))
		f.write(sequenceFile, true, disk.Text(page.Sequence()))
	}
	f.writeSearch(&run)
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

func (run *Run) page(trace []spacetime.Entry) *spacetime.Page {
	if run.Result == "" || run.Story == nil {
		return page.WithEvidence(run.Timeline, run.Verdicts, run.Story, trace, run.Evidence)
	}
	shown := []checker.Verdict{{Violations: []checker.Violation{run.Story.Violation}}}
	p := page.WithEvidence(run.Timeline.Unexcused(), shown, run.Story, trace, run.Evidence)
	p.Result, p.Verdicts = run.Result, nil
	return p
}

// writeSearch writes Porcupine's page of the first lock whose answers fit no order, if there is one.
func (f *filler) writeSearch(run *Run) {
	if run.Visualization != nil {
		f.write(searchFile, true, run.Visualization)
		return
	}
	for _, v := range run.Verdicts {
		if v.Property != checker.Linearizability || len(v.Violations) == 0 {
			continue
		}
		var page bytes.Buffer
		written, err := checker.WritePage(&page, run.Timeline, run.Judging, v.Violations[0].Key)
		f.err = cmp.Or(f.err, err)
		f.write(searchFile, written, disk.Text(page.String()))
	}
}
