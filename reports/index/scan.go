package index

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/reports/ci"
)

// Index is what a folder holds.
type Index struct {
	Campaign *Campaign   // nil = it has none
	Shards   []*Campaign // the results in subfolders, if Campaign is nil
	Runs     []Run       // the worst verdicts first, then by scenario, implementation and folder
	// Figures are sweeps, plots and whatever else was drawn over many runs.
	Figures []Figures
	// Pages are those of the tables and indexes in subfolders.
	Pages []Page
	// More says that there are more runs than a page lists.
	More bool
}

// Campaign is the campaign of the folder.
type Campaign struct {
	Name   string // of a shard
	Result *ci.Campaign
	// Broken says why there is no result; "" = there is one.
	Broken string
}

// Run is the folder of one run.
type Run struct {
	Folder         string // with slashes, as seen from the index
	Scenario       string
	Implementation string
	Seed           string
	Transport      string
	Verdict        Verdict
	Defect         string   // its name, if the run has one
	Rating         string   // the level of that defect, with the reason
	Why            string   // what was violated, in a sentence
	Violated       []string // properties
	Unknown        []string
	// Shows has the properties and bug patterns of the counterexample's own violation.
	Shows []string
	// Mechanisms are those patterns, and Others the patterns of further violations.
	Mechanisms, Others []string
	Shrunk             bool // Defect and Why are those of the shrunk run
	Written            time.Time
	Files              []string // that can be looked at, as seen from the run's folder
}

// Verdict is the worst verdict of a run, or that it cannot be read.
type Verdict string

// The verdicts.
const (
	Violated   Verdict = "violated"
	Unknown    Verdict = "unknown"
	Excused    Verdict = "excused" // it passes only because a limitation excuses what happened
	Holds      Verdict = "holds"
	Unreadable Verdict = "unreadable"
)

// The names of what is read.
const (
	verdictFile    = "verdict.json"
	shrunkFolder   = "shrunk"
	campaignFolder = "campaign"
	// ResultFile is the name of the file in the folder of a campaign that has its result so far.
	ResultFile = "result.json"
)

const (
	mostRuns  = 20_000
	mostBytes = 64 << 20 // of a file that is read
	mostFiles = 100      // of a run
)

// Scanner reads a folder again and again. It reads the files of a run only when they have changed. It is for one
// goroutine at a time.
type Scanner struct {
	known map[string]Run // by folder
}

// Scan reads a folder. What it cannot read is listed as that; links are not followed.
func Scan(folder fs.FS) (*Index, error) { return new(Scanner).Scan(folder) }

// Scan reads a folder.
func (s *Scanner) Scan(folder fs.FS) (*Index, error) {
	x, err := s.scan(folder)
	if err != nil {
		return nil, err
	}
	s.known = map[string]Run{}
	for _, run := range x.Runs {
		s.known[run.Folder] = run
	}
	return x, nil
}

func (s *Scanner) scan(folder fs.FS) (*Index, error) {
	x := &Index{}
	x.campaign(folder)
	if info, err := fs.Stat(folder, verdictFile); err == nil { // the folder of one run
		x.Runs = append(x.Runs, s.run(folder, ".", info))
	}
	if err := x.figures(folder); err != nil {
		return nil, err
	}
	if IsTable(folder, ".") {
		x.Pages = append(x.Pages, Page{Folder: ".", About: aboutTable})
	}
	w := walk{scanner: s, folder: folder, index: x}
	if err := w.enter("."); err != nil {
		return nil, err
	}
	slices.SortStableFunc(x.Runs, func(a, b Run) int {
		return slices.Index(x.Verdicts(), a.Verdict) - slices.Index(x.Verdicts(), b.Verdict)
	})
	return x, nil
}

// folders lists the folders in a folder, without hidden ones: those are unfinished.
func folders(folder fs.FS, dir string) ([]string, error) {
	entries, err := fs.ReadDir(folder, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil // it was replaced just now
	}
	if err != nil {
		return nil, err
	}
	var names []string
	for _, entry := range entries {
		if entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}

// campaign reads the result of the campaign or, without one, those of its shards.
func (x *Index) campaign(folder fs.FS) {
	if x.Campaign = readCampaign(folder, ""); x.Campaign != nil {
		return
	}
	names, _ := folders(folder, campaignFolder) // readCampaign reports an unreadable folder
	for _, name := range names {
		if c := readCampaign(folder, name); c != nil {
			x.Shards = append(x.Shards, c)
		}
	}
}

func readCampaign(folder fs.FS, name string) *Campaign {
	file, err := folder.Open(path.Join(campaignFolder, name, ResultFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	c := &Campaign{Name: name}
	if err == nil {
		defer file.Close()
		c.Result, err = ci.ReadJSON(io.LimitReader(file, mostBytes))
	}
	if err != nil {
		c.Broken = err.Error()
	}
	return c
}

// run reads the folder of a run, unless neither it nor its shrunk form has changed since the last scan.
func (s *Scanner) run(folder fs.FS, dir string, info fs.FileInfo) Run {
	written := info.ModTime()
	shrunk, err := fs.Stat(folder, path.Join(dir, shrunkFolder, verdictFile))
	if err == nil && shrunk.ModTime().After(written) {
		written = shrunk.ModTime()
	}
	if known, ok := s.known[dir]; ok && known.Written.Equal(written) {
		return known
	}
	run := readRun(folder, dir)
	run.Written = written.UTC()
	if err == nil { // describe the run that the link opens, under the seed that found it
		if small := readRun(folder, path.Join(dir, shrunkFolder)); small.Verdict == Violated {
			run.Defect, run.Why, run.Violated, run.Mechanisms = small.Defect, small.Why, small.Violated, small.Mechanisms
			run.Shows, run.Others, run.Rating, run.Shrunk = small.Shows, small.Others, small.Rating, true
		}
	}
	return run
}

// verdictDocument is what is read of a run's verdicts.
type verdictDocument struct {
	Scenario       string      `json:"scenario"`
	Implementation string      `json:"implementation"`
	Seed           json.Number `json:"seed"`
	Transport      string      `json:"transport"`
	Result         Verdict     `json:"result"`
	Defect         string      `json:"defect"`
	Rating         string      `json:"rating"`
	Verdicts       []struct {
		Property   string   `json:"property"`
		Result     Verdict  `json:"result"`
		Skipped    bool     `json:"skipped"`
		Why        string   `json:"why"`
		Exempted   int      `json:"exempted"`
		ByExcuse   bool     `json:"by_excuse"`
		Violations []period `json:"violations"`
	} `json:"verdicts"`
	Unexcused      map[string]Verdict `json:"unexcused"`
	Counterexample struct {
		Headline string `json:"headline"`
		period
	} `json:"counterexample"`
	Mechanisms []struct {
		Name   string `json:"name"`
		Number string `json:"number"`
		From   int64  `json:"from"`
		To     int64  `json:"to"`
	} `json:"mechanisms"`
}

// period identifies a violation within its run.
type period struct {
	Kind string `json:"kind"`
	From int64  `json:"from"`
	To   int64  `json:"to"`
}

// readRun reads the folder of a run.
func readRun(folder fs.FS, dir string) Run {
	run := Run{Folder: dir, Verdict: Unreadable, Files: runFiles(folder, dir)}
	parts := strings.Split(dir, "/")
	if len(parts) == 3 { // what the file says is more exact
		run.Scenario, run.Implementation, run.Seed = parts[0], parts[1], strings.TrimPrefix(parts[2], "seed-")
	}
	file, err := folder.Open(path.Join(dir, verdictFile))
	if err != nil {
		return run
	}
	defer file.Close()
	var d verdictDocument
	if err := json.NewDecoder(io.LimitReader(file, mostBytes)).Decode(&d); err != nil {
		return run
	}
	run.Scenario, run.Implementation, run.Seed, run.Transport = d.Scenario, d.Implementation, d.Seed.String(), d.Transport
	run.Defect, run.Rating = d.Defect, d.Rating
	if d.Result == Violated || d.Result == Unknown || d.Result == Holds {
		run.Verdict = d.Result
	}
	for _, v := range d.Verdicts {
		switch {
		case v.Skipped:
		case v.Result == Violated:
			if run.Why == "" {
				run.Why, _, _ = strings.Cut(v.Why, ";") // the rest counts
			}
			run.Violated = append(run.Violated, v.Property)
		case v.Result == Unknown:
			run.Unknown = append(run.Unknown, v.Property)
		case run.Verdict == Holds && (v.ByExcuse || v.Exempted > 0):
			run.Verdict = Excused
		}
	}
	run.takeVerdictsOfTable(&d)
	run.takeCounterexample(&d)
	return run
}

// takeCounterexample describes a run by the violation that its page shows. The earliest releases did not record which.
func (run *Run) takeCounterexample(d *verdictDocument) {
	shown := d.Counterexample
	run.Why = cmp.Or(shown.Headline, run.Why)
	for _, v := range d.Verdicts {
		i := slices.Index(run.Violated, v.Property)
		if i >= 0 && run.Shows == nil && slices.Contains(v.Violations, shown.period) {
			run.Shows = []string{v.Property}
			run.Violated = slices.Insert(slices.Delete(run.Violated, i, i+1), 0, v.Property)
		}
	}
	for _, m := range d.Mechanisms {
		name := patternName(m.Name, m.Number)
		switch {
		case slices.Contains(run.Mechanisms, name):
		case shown.Headline == "" || m.From == shown.From && m.To == shown.To:
			run.Mechanisms, run.Shows = append(run.Mechanisms, name), append(run.Shows, name)
		default:
			run.Others = append(run.Others, name)
		}
	}
}

// takeVerdictsOfTable prefers the two verdicts of "picklock compare", which excuses nothing.
func (run *Run) takeVerdictsOfTable(d *verdictDocument) {
	if d.Unexcused == nil {
		return
	}
	var violated []string
	for _, property := range []string{"mutual-exclusion", "linearizability"} {
		if d.Unexcused[property] == Violated {
			violated = append(violated, property)
		}
	}
	others := slices.DeleteFunc(run.Violated, func(property string) bool { return d.Unexcused[property] != "" })
	run.Verdict, run.Violated = Violated, append(violated, others...)
}

// runFiles lists the files of a run, the page to read first in front.
func runFiles(folder fs.FS, dir string) []string {
	files := listFiles(folder, dir, mostFiles, func(name string) bool {
		return dir != "." || name == plotsFolder || name == "data" || name == shrunkFolder // not the folders of other runs
	})
	first := []string{shrunkFolder + "/report.html", "report.html", "story.txt", "replay.txt"}
	rank := func(name string) int {
		if i := slices.Index(first, name); i >= 0 {
			return i
		}
		return len(first) + strings.Count(name, "/")
	}
	slices.SortStableFunc(files, func(a, b string) int { return rank(a) - rank(b) })
	return files
}

// listFiles lists the regular files of dir and of the subdirectories that enter accepts.
func listFiles(folder fs.FS, dir string, most int, enter func(name string) bool) (files []string) {
	subdirs, _ := folders(folder, dir)
	for _, sub := range append([]string{"."}, subdirs...) {
		if sub != "." && !enter(sub) {
			continue
		}
		entries, _ := fs.ReadDir(folder, path.Join(dir, sub)) // what cannot be read is not listed
		for _, entry := range entries {
			if entry.Type().IsRegular() && len(files) < most && !strings.HasPrefix(entry.Name(), ".") {
				files = append(files, path.Join(sub, entry.Name()))
			}
		}
	}
	return files
}
