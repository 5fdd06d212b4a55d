package outdir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
)

type files = map[string]string

var (
	table = Kind{
		Name: "table", Files: []string{"main.csv", "map-*.svg", "plots/wait.svg"}, Recognize: ByMainFile("main.csv", "ours"),
	}
	page    = Kind{Name: "page", Files: []string{"page.html", "main.csv"}}
	figures = Kind{Name: "figures", Shared: []string{"wait.svg", "map-*.svg"}}
)

func put(dir string, all files) (err error) {
	for name, text := range all {
		file := filepath.Join(dir, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, []byte(text), 0o666))
	}
	return err
}

func write(k Kind, dir string, all files) error {
	return k.Write(dir, func(draft string) error { return put(draft, all) })
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	err := errors.Join(errs...)
	if err != nil {
		t.Fatal(err)
	}
}

// expect compares all files but the records, and reports empty directories too.
func expect(t *testing.T, dir string, want files) {
	t.Helper()
	got := files{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, file fs.DirEntry, err error) error {
		inside, _ := os.ReadDir(filepath.Join(dir, name))
		if err == nil && file.Name() != recordFile && name != "." && len(inside) == 0 {
			text, _ := os.ReadFile(filepath.Join(dir, name))
			got[name] = string(text)
		}
		return err
	}))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestResultReplacesItsPredecessorWhole(t *testing.T) {
	dir := t.TempDir()
	narrow := Kind{Name: "table", Files: []string{"main.csv"}}
	other := Kind{Name: "page", Files: []string{"page.html"}}
	must(t, put(dir, files{"notes.txt": "mine"}),
		write(table, dir, files{"main.csv": "1", "map-a.svg": "1", "map-b.svg": "1", "plots/wait.svg": "1"}),
		write(other, dir, files{"page.html": "1"}), put(dir, files{"map-b.svg": "edited"}),
		write(narrow, dir, files{"main.csv": "2"}))
	expect(t, dir, files{"notes.txt": "mine", "page.html": "1", "main.csv": "2", "map-b.svg": "edited"})
}

func TestConflicts(t *testing.T) {
	for want, prepare := range map[string]func(dir string) error{
		"map-x.svg was not written by picklock": func(dir string) error { return put(dir, files{"map-x.svg": "mine"}) },
		"main.csv was not written by picklock":  func(dir string) error { return put(dir, files{"main.csv/a": "ours"}) },
		".sha256 was not written by picklock":   func(dir string) error { return put(dir, files{recordFile: "mine"}) },
		"plots is not a directory":              func(dir string) error { return put(dir, files{"plots": "mine"}) },
		"main.csv belongs to another result": func(dir string) error {
			return write(page, dir, files{"main.csv": "ours"})
		},
		"main.csv has been edited": func(dir string) error {
			return errors.Join(write(table, dir, files{"main.csv": "ours"}), put(dir, files{"main.csv": "ours, edited"}))
		},
		"wait.svg was not written by picklock": func(dir string) error { // a recorded main file vouches for no other
			return errors.Join(write(table, dir, files{"main.csv": "ours"}), put(dir, files{"plots/wait.svg": "mine"}))
		},
	} {
		dir := filepath.Join(t.TempDir(), "out")
		must(t, prepare(dir))
		for _, err := range []error{table.Check(dir), write(table, dir, files{"main.csv": "new"}), table.Remove(dir)} {
			if _, is := errors.AsType[*ConflictError](err); !is || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
		if free := Free(dir, table.Check); free != dir+"-2" {
			t.Errorf("%s: the free name is %s", want, free)
		}
	}
}

func TestUnrecordedResultIsKnownByItsMainFile(t *testing.T) {
	dir := t.TempDir()
	must(t, put(dir, files{"main.csv": "ours", "map-a.svg": "old", "plots/wait.svg": "old", "plots/mine.svg": "mine"}),
		write(table, dir, files{"main.csv": "new"}))
	want := files{
		"main.csv": "new", "plots/mine.svg": "mine",
		".previous/main.csv": "ours", ".previous/map-a.svg": "old", ".previous/plots/wait.svg": "old",
	}
	expect(t, dir, want)

	// Only what has no checksum is kept, and never in the place of what was kept before.
	must(t, write(table, dir, files{"main.csv": "ours, edited"}), os.Remove(filepath.Join(dir, recordFile)),
		write(table, dir, files{"main.csv": "new"}))
	want[".previous-2/main.csv"] = "ours, edited"
	expect(t, dir, want)
}

func TestVolatileFileIsKnownByItsContent(t *testing.T) {
	dir, volatile := t.TempDir(), table
	volatile.Volatile = true
	must(t, write(volatile, dir, files{"main.csv": "ours"}), put(dir, files{"main.csv": "ours, and more"}),
		write(volatile, dir, files{"main.csv": "ours again"}), put(dir, files{"main.csv": "mine"}))
	if volatile.Check(dir) == nil {
		t.Error("the user's file can be replaced")
	}
}

func TestSharedFiles(t *testing.T) {
	dir := t.TempDir()
	plots := filepath.Join(dir, "plots")
	must(t, write(table, dir, files{"map-a.svg": "1", "plots/wait.svg": "1"}),
		write(figures, plots, files{"wait.svg": "redrawn"}), write(figures, dir, files{"map-a.svg": "redrawn"}),
		write(figures, dir, files{"map-b.svg": "added"}), write(table, dir, files{"plots/wait.svg": "2"}))
	expect(t, dir, files{"map-a.svg": "redrawn", "map-b.svg": "added", "plots/wait.svg": "2"})
	must(t, put(plots, files{"wait.svg": "edited"}))
	if figures.Check(plots) == nil {
		t.Error("an edited figure can be drawn over")
	}
}

func TestFailureLeavesTheEarlierResult(t *testing.T) {
	dir, full := t.TempDir(), errors.New("no space left on device")
	must(t, write(table, dir, files{"main.csv": "1"}))
	for _, target := range []string{dir, filepath.Join(dir, "a", "b")} {
		err := table.Write(target, func(draft string) error { return errors.Join(put(draft, files{"main.csv": "2"}), full) })
		if !errors.Is(err, full) || write(table, target, files{"main.csv": "2", "undeclared": "2"}) == nil {
			t.Errorf("a failure is not reported: %v", err)
		}
	}
	expect(t, dir, files{"main.csv": "1"})
}

func TestOnlyAbandonedStagesAreRemoved(t *testing.T) {
	dir := t.TempDir()
	live, killed := &Stage{Dir: dir}, &Stage{Dir: dir}
	kept, err := live.Draft()
	must(t, err, put(kept, files{"main.csv": "live"}))
	_, err = killed.Draft()
	must(t, err, killed.owner.Close(), write(table, dir, files{"main.csv": "1"}), table.Publish(kept, dir))
	live.Close()
	expect(t, dir, files{"main.csv": "live"})
}

func TestDestination(t *testing.T) {
	dir := t.TempDir()
	got := []string{table.Destination(dir, false)}
	must(t, write(table, dir, files{"main.csv": "1"}))
	got = append(got, table.Destination(dir, false), table.Destination(dir, true))
	must(t, put(dir, files{"map-a.svg": "mine"}))
	got = append(got, table.Destination(dir, true))
	want := []string{dir, filepath.Join(dir, InterruptedFolder), dir, filepath.Join(dir, "table")}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestMoveTakesOnlyTheResult(t *testing.T) {
	dir := t.TempDir()
	aside := filepath.Join(dir, "aside")
	must(t, write(table, dir, files{"main.csv": "1"}), put(dir, files{"notes": "mine"}), table.Move(dir, aside))
	expect(t, dir, files{"aside/main.csv": "1", "notes": "mine"})
	must(t, table.Remove(aside))
	expect(t, dir, files{"notes": "mine"})
}

func TestConcurrentWritersSeeNoEdit(t *testing.T) {
	dir := t.TempDir()
	var writers sync.WaitGroup
	for writer := range 4 {
		writers.Go(func() {
			for i := range 25 {
				err := errors.Join(table.Check(dir), write(table, dir, files{"main.csv": fmt.Sprint(writer, i)}))
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
}

func TestLinkLeavesTheUsersAlone(t *testing.T) {
	dir := t.TempDir()
	link, isOurs := filepath.Join(dir, "latest"), func(target string) bool { return strings.HasPrefix(target, "seed") }
	must(t, Link(link, "seed-1", isOurs), Link(link, "mine", isOurs), Link(link, "seed-2", isOurs))
	target, err := os.Readlink(link)
	if target != "mine" {
		t.Errorf("the link points to %q: %v", target, err)
	}
}
