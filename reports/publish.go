package reports

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/outdir"
)

// runPlots are the kinds of plots that Run.Plots may draw.
var runPlots = []string{
	"holders", "sequence", "wait", "handoff", "fairness", "queue", "latency", "outcomes", "clock", "overlap",
}

var runKind = outdir.Kind{Name: outdir.RunKind, Files: RunFiles(), Recognize: recognizeRun}

// RunFiles are all that the directory of a run can have.
func RunFiles() []string {
	files := []string{
		replayFile, historyFile, traceFile, verdictFile, storyFile, scenarioFile, scriptFile, pageFile, diagramFile,
		sequenceFile, searchFile, outputFile, path.Join(plotsFolder, "plots.txt"),
	}
	for _, d := range datasets {
		files = append(files, path.Join(dataFolder, d.name+".csv"))
	}
	for _, kind := range runPlots {
		for _, extension := range []string{".csv", ".png", ".svg"} {
			files = append(files, path.Join(plotsFolder, kind+extension))
		}
	}
	return files
}

// recognizeRun knows a run by its verdicts. If it has checksums of the inputs of its replay, a further input is the
// user's.
func recognizeRun(file string, has outdir.Has) bool {
	isInput := slices.Contains([]string{scenarioFile, scriptFile}, file)
	return has(verdictFile, `-verdict/1"`) && (!isInput || !has(".sha256", "  "+replayFile))
}

// WriteFolder writes a run into a directory, in place of the run that is there. Other files stay.
func WriteFolder(dir string, run Run) error {
	stage := &outdir.Stage{Dir: dir}
	defer stage.Close()
	draft, err := stage.Draft()
	if err == nil {
		err = Draft(draft, run)
	}
	if err == nil {
		err = Publish(draft, dir, run.Origin)
	}
	if err != nil {
		return fmt.Errorf("cannot write the run's directory %s: %w", dir, err)
	}
	return nil
}

// Publish moves a run from the directory that Draft has filled to its place.
func Publish(draft, dir string, origin Origin) error {
	err := Replaceable(dir)
	if err == nil {
		err = origin.addTo(draft, dir)
	}
	if err != nil {
		return err
	}
	err = runKind.Remove(filepath.Join(dir, shrunkFolder)) // it belongs to the earlier run
	if err != nil {
		return err
	}
	return runKind.Publish(draft, dir)
}

// Replaceable returns an *outdir.ConflictError if a file is in the way of a run, or of its shrunk form.
func Replaceable(dir string) error {
	err := runKind.Check(dir)
	if err != nil {
		return err
	}
	return runKind.Check(filepath.Join(dir, shrunkFolder))
}

// FreePlace returns the first of place, place-2 and so on at which a run can be written below a directory.
func FreePlace(dir, place string) string {
	return outdir.Free(place, func(place string) error { return Replaceable(filepath.Join(dir, place)) })
}

// RemoveFolder removes the run in a directory, with its shrunk form. It changes nothing unless Replaceable allows it.
func RemoveFolder(dir string) error {
	err := Replaceable(dir)
	if err != nil {
		return err
	}
	err = runKind.Remove(filepath.Join(dir, shrunkFolder))
	if err != nil {
		return err
	}
	return runKind.Remove(dir)
}
