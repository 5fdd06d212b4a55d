package index

import (
	"bytes"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/reports/ci"
)

// Page is a result in a subfolder that has a page of its own.
type Page struct {
	Folder, About string
	// Result is that of the folder's campaign; nil if it has none.
	Result *ci.Campaign
}

const (
	// mostFolders limits the search in a directory that holds much else.
	mostFolders = 100_000
	// firstSeenFolder has stand-ins for the counterexamples of a campaign that is under way.
	firstSeenFolder = "first-seen"
	tableRunsFolder = "runs"
	titleEnd        = ": runs</title>"
	plotSignature   = "Plotinum VG"
	aboutTable      = "Each lock under each fault"
)

// IsTable reports whether "picklock compare" has written a folder. Its page has the name File.
func IsTable(folder fs.FS, dir string) bool {
	return has(folder, dir, "compare.csv") && has(folder, dir, File) && !IsPage(folder, path.Join(dir, File))
}

// IsOnlyTable reports whether no index of runs stands beside a folder's table.
func IsOnlyTable(folder fs.FS) bool {
	names, _ := fs.Glob(folder, "index-*.html") // the pattern is valid
	return IsTable(folder, ".") && !slices.ContainsFunc(names, func(name string) bool { return IsPage(folder, name) })
}

// IsPage reports whether a file is one that Write has made.
func IsPage(folder fs.FS, name string) bool {
	return strings.HasPrefix(path.Base(name), "index") && startHas(folder, name, titleEnd)
}

// startHas reports whether a regular file has some text near its start.
func startHas(folder fs.FS, name, text string) bool {
	info, err := fs.Stat(folder, name)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	file, err := folder.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, 2048)) // a file that cannot be read has nothing
	return bytes.Contains(head, []byte(text))
}

func has(folder fs.FS, dir, name string) bool {
	_, err := fs.Stat(folder, path.Join(dir, name))
	return err == nil
}

// walk finds results at any depth by their files, since --out can put them anywhere.
type walk struct {
	scanner *Scanner
	folder  fs.FS
	index   *Index
	visited int
}

// enter adds the results in the subfolders of dir, with runs in the order of their seeds.
func (w *walk) enter(dir string) error {
	names, err := folders(w.folder, dir)
	if err != nil {
		return err
	}
	slices.SortFunc(names, func(a, b string) int {
		if len(a) != len(b) && strings.TrimRight(a, "0123456789") == strings.TrimRight(b, "0123456789") {
			return len(a) - len(b) // seed-9 before seed-10
		}
		return strings.Compare(a, b)
	})
	for _, name := range names {
		w.visited++
		if len(w.index.Runs) == mostRuns || w.visited > mostFolders {
			w.index.More = true
			return nil
		}
		ofTable := name == tableRunsFolder && IsTable(w.folder, dir)
		if !ofTable && name != firstSeenFolder && (name != shrunkFolder || !has(w.folder, dir, verdictFile)) {
			w.visit(path.Join(dir, name))
		}
	}
	return nil
}

func (w *walk) visit(dir string) {
	x := w.index
	verdict, notRun := fs.Stat(w.folder, path.Join(dir, verdictFile))
	switch {
	case notRun == nil:
		x.Runs = append(x.Runs, w.scanner.run(w.folder, dir, verdict))
	case IsTable(w.folder, dir):
		x.Pages = append(x.Pages, Page{Folder: dir, About: aboutTable})
	case withoutNumber(path.Base(dir)) == "envelope":
		x.addFigures(w.folder, dir, "Fault envelope of "+path.Dir(dir))
	default:
		if hasFigures(w.folder, dir) && !x.showsFigures(dir) {
			x.addFigures(w.folder, dir, "Figures in "+dir)
		}
		if IsPage(w.folder, path.Join(dir, File)) {
			x.Pages = append(x.Pages, w.indexPage(dir))
		}
		_ = w.enter(dir) // a subfolder that cannot be read must not hide the others
	}
}

// indexPage names an index by its campaign, if it has one.
func (w *walk) indexPage(dir string) Page {
	page := Page{Folder: dir, About: "Index of runs"}
	sub, err := fs.Sub(w.folder, dir)
	if err != nil {
		return page
	}
	c := readCampaign(sub, "")
	if c == nil || c.Broken != "" {
		return page
	}
	var scenarios, locks []string
	for _, row := range c.Result.Rows {
		scenarios, locks = append(scenarios, row.Scenario), append(locks, row.Implementation)
	}
	page.About = "Campaign of " + oneOrCount(locks, "lock") + " in " + oneOrCount(scenarios, "scenario")
	page.Result = c.Result
	return page
}

// oneOrCount is the only name in a list, or else how many there are.
func oneOrCount(names []string, noun string) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) == 1 {
		return names[0]
	}
	return quantity.Plural(len(names), noun)
}

// showsFigures reports whether the figures of a folder are listed already. An entry includes its subfolders.
func (x *Index) showsFigures(dir string) bool {
	return slices.ContainsFunc(x.Figures, func(f Figures) bool { return f.Folder == dir || f.Folder == path.Dir(dir) })
}

// hasFigures looks for a plot of gonum/plot with its data. Other pictures are the user's, and stay off the index.
func hasFigures(folder fs.FS, dir string) bool {
	entries, _ := fs.ReadDir(folder, dir) // what cannot be read is not listed
	return slices.ContainsFunc(entries, func(entry fs.DirEntry) bool {
		kind, isPlot := strings.CutSuffix(entry.Name(), ".svg")
		return isPlot && has(folder, dir, kind+".csv") && startHas(folder, path.Join(dir, entry.Name()), plotSignature)
	})
}
