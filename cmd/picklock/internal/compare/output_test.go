package compare

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/table"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
	"github.com/picklock-dev/picklock/scenarios/table/trial"
)

// sample makes a table of Redis locks from a name and the letters of its cells for each row.
func sample(rows ...[2]string) *comparison {
	t := newComparison(&table.Table{Seeds: scenarios.SeedsUpTo(10)})
	for i := range strings.Fields(rows[0][1]) {
		t.Columns = append(t.Columns, table.Column{
			Column: &cases.Column{Word: Prefix + cases.Names[i]}, Name: cases.Names[i], About: rows[0][0],
		})
	}
	for _, written := range rows {
		r := table.Row{Lock: table.Lock{NamedLock: campaign.NamedLock{Name: written[0]}}}
		r.Lock.Entry.Backend = scenarios.RedisMachine
		for i, letters := range strings.Fields(written[1]) {
			r.Cells = append(r.Cells, sampleCell(r.Lock, cases.Names[i], letters))
		}
		t.Rows = append(t.Rows, r)
	}
	return t
}

// sampleCell has one run.
func sampleCell(l table.Lock, fault, letters string) *table.Cell {
	if letters == "-" {
		return nil
	}
	c := &table.Cell{Lock: l, Fault: fault, Lease: 10 * time.Second, Witnesses: map[table.Result][]table.Witness{}}
	if letters != "?" && letters != "F" {
		c.Runs = 1
	}
	c.NotLinearizable = strings.Count(letters, "*")
	for i, r := range table.BadResults {
		if !strings.Contains(letters, "OWSRF"[i:i+1]) {
			continue
		}
		if c.Bad == nil {
			c.Bad = map[table.Result]int{}
		}
		c.Bad[r] = 1
		c.Witnesses[r] = []table.Witness{{Case: cases.Case{Name: "mixed"}, Result: &trial.Result{Failure: l.Name}, Seed: 4}}
	}
	return c
}

const everyKind = "ok ? OWS F O*WS OWS OWS OWS OWS OW OW OW OWR OWSR OWS -"

func TestRowInWords(t *testing.T) {
	made := sample([2]string{"mine", "ok ? O*W OW S O* R -"})
	race, expiry := flawKey{Flaw: &cause.Flaw{Headline: "a race"}}, flawKey{Flaw: &cause.Flaw{Headline: "an expiry"}}
	save := func(column int, r table.Result, c counterexample) {
		c.result, c.place = r, "saved"
		made.findingsOf(made.Rows[0].Cells[column]).saved[r] = c
	}
	save(2, table.Overlap, counterexample{flaw: race, line: "lock.go:20", overlap: checker.Violated})
	save(2, table.Stale, counterexample{flaw: race, overlap: checker.Violated, faultless: true, late: true})
	save(3, table.Overlap, counterexample{flaw: expiry, overlap: checker.Holds, faultless: true})
	save(3, table.Stale, counterexample{flaw: race, line: "lock.go:9", overlap: checker.Holds})
	save(4, table.Stuck, counterexample{})
	save(5, table.Overlap, counterexample{flaw: flawKey{Flaw: cause.ServerLosesHold}, overlap: checker.Violated})
	made.findingsOf(made.Rows[0].Cells[5]).further = []counterexample{
		{result: table.Overlap, flaw: race, overlap: checker.Violated, resent: true},
	}
	var out strings.Builder
	w := terminal{out: &out}
	w.writeRow(made, 0)
	w.writeServers(made)
	w.writeResult(made)
	const want = `
mine: a lease of 10s
  1. An expiry
     two holders; seen without any fault; found with reentry
  2. A race (lock.go:9, lock.go:20)
     two holders*; seen with timeout, pause (resent command)
     two holders; seen with reentry
  3. The cause has no name; the counterexample has the facts
     stuck; seen with crash
  4. The cause is unknown, since the run was not repeated
     token refused; seen with slow-request

What Redis does to the locks:
   - The server loses a holder's key or node (pause)

The worst result under each fault. * not linearizable, since the first hold had
not expired. "token refused": the data store rejected the holder's fencing
token. "not tested": no fault hit a contended lock that works without it.
                  mine
plain contention  ok
long-work         not tested
timeout           two holders*
reentry           two holders
crash             stuck
pause             two holders*
slow-request      token refused
lost-request      -
flaws of its own  4
`
	if out.String() != want {
		t.Error(&out)
	}
}

func TestTextFitsItsWidth(t *testing.T) {
	made := sample([2]string{"redis/getset-repaired", everyKind})
	for _, width := range []int{40, 60, defaultWidth, 200} {
		var out strings.Builder
		terminal{&out, width}.writeRow(made, 0)
		for line := range strings.Lines(out.String()) {
			if len(line)-1 > width {
				t.Errorf("a line has more than %d columns: %s", width, line)
			}
		}
		if got := strings.Count(out.String(), "server-outage"); got != 1 {
			t.Errorf("server-outage is named %d times in %d columns:\n%s", got, width, &out)
		}
	}
}

func TestResultFitsTheTerminal(t *testing.T) {
	for locks, wantCells := range []bool{1: true, 2: true, 3: true, 4: true, 5: false} {
		var rows [][2]string
		for range locks {
			rows = append(rows, [2]string{"redis/locker:grace=on,replicas=1", everyKind})
		}
		if rows == nil {
			continue
		}
		made := sample(rows...)
		var out strings.Builder
		terminal{out: &out}.writeResult(made)
		lines := strings.Split(strings.TrimSpace(out.String()), "\n")
		if slices.ContainsFunc(lines, func(line string) bool { return len(line) > defaultWidth }) ||
			strings.HasPrefix(lines[len(lines)-1], ownFlawsLabel) != wantCells ||
			strings.Count(out.String(), "replicas=1") != locks {
			t.Errorf("with %d locks:\n%s", locks, &out)
		}
	}
}

func TestLockWithoutFlawsSaysSo(t *testing.T) {
	made := sample([2]string{"a", "ok ok"}, [2]string{"b", "? F"}, [2]string{"c", "ok O"})
	for i, want := range []string{"  No flaw of its own was found.\n", "  It was not tested", "  1. "} {
		var out strings.Builder
		terminal{out: &out}.writeRow(made, i)
		if _, body, _ := strings.Cut(out.String()[1:], "\n"); !strings.HasPrefix(body, want) {
			t.Errorf("got %q, want %q below the lock's name", &out, want)
		}
	}
}

func TestServerIsToldOnce(t *testing.T) {
	made := sample([2]string{"a", "ok O"}, [2]string{"b", "O O"}, [2]string{"c", "ok ok"})
	for _, c := range made.Applicable() {
		if c.Broken() {
			lost := counterexample{result: table.Overlap, flaw: flawKey{Flaw: cause.ServerLosesHold}}
			made.findingsOf(c).saved[table.Overlap] = lost
		}
	}
	servers := made.servers()
	if len(servers) != 1 || len(servers[0].flaws) != 1 || len(made.ownFlaws(made.Rows[1])) != 0 {
		t.Fatalf("%+v", servers)
	}
	if got := servers[0].scopeOf(servers[0].flaws[0]); got != "plain contention, long-work; only a and b" {
		t.Error(got)
	}
}

// What was not tested is neither survived nor fatal.
func TestSummary(t *testing.T) {
	made := sample([2]string{"a", "ok O O ? S ok"}, [2]string{"b", "ok W F O - ?"}, [2]string{"c", "O R O O - ?"})
	if got := made.fatalFaults(); !slices.Equal(got, []string{"long-work", "crash"}) {
		t.Errorf("no lock survives %v", got)
	}
}

func TestInterruptKeepsTheTable(t *testing.T) {
	made, dir := filled(t, 1, []string{"redis/getset-classic"}, "long-work"), t.TempDir()
	ctx, interrupt := context.WithCancel(t.Context())
	cmd, counterexamples := &cobra.Command{}, &outdir.Stage{Dir: dir}
	cmd.SetContext(ctx)
	cmd.SetErr(io.Discard)
	if err := made.explainCell(cmd, made.Rows[0], made.Rows[0].Cells[0], counterexamples); err != nil {
		t.Fatal(err)
	}
	interrupt()
	withPlots := &command{flags: source.SearchFlags{In: &source.LockSource{}}, plots: true}
	_, err := withPlots.write(cmd, made, counterexamples)
	if err == nil {
		t.Error("the interrupt is not reported")
	}
	report := "runs/long-work/redis-getset-classic/overlap/report.html"
	for file, want := range map[string]string{
		pageFile: report, report: "<title>", "compare.csv": "redis/getset-classic", "compare.md": "redis/getset-classic",
	} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %q: %v", file, want, err)
		}
	}
}

func TestInterruptKeepsFinishedCells(t *testing.T) {
	dir := t.TempDir()
	// The second must not replace the first.
	for _, written := range []string{dir, filepath.Join(dir, outdir.InterruptedFolder)} {
		made := planned(t, 1, []string{"redis/getset-classic", "zk/polling"}, "long-work", "timeout")
		ctx, interrupt := context.WithCancel(t.Context())
		cmd, l, stage := quietCommand(ctx), deaf, &outdir.Stage{Dir: dir}
		l.Cell = func(r table.Row, c *table.Cell) error {
			defer interrupt()
			return cmp.Or(ctx.Err(), made.explainCell(cmd, r, c, stage))
		}
		if made.Fill(ctx, l) == nil || writeFinishedCells(cmd, made, stage) == nil {
			t.Error("the interrupt is not reported")
		}
		records, err := os.ReadFile(filepath.Join(written, "compare.csv"))
		if strings.Count(string(records), "\n") != 2 || made.Rows[0].Cells[1].Results()[0] != table.Interrupted {
			t.Errorf("want only the first cell: %v\n%s", err, records)
		}
		if _, err := os.Stat(filepath.Join(written, "runs/long-work/redis-getset-classic/overlap/replay.txt")); err != nil {
			t.Error(err)
		}
	}
}

func TestUnfinishedTableLeavesNothing(t *testing.T) {
	made, dir := filled(t, 1, []string{"redis/getset-classic"}, "long-work"), filepath.Join(t.TempDir(), "new")
	cmd, counterexamples := &cobra.Command{}, &outdir.Stage{Dir: dir}
	cmd.SetContext(t.Context())
	err := made.explainCell(cmd, made.Rows[0], made.Rows[0].Cells[0], counterexamples)
	_, unstaged := os.Stat(dir)
	if err != nil || unstaged != nil {
		t.Fatal(err, unstaged)
	}
	counterexamples.Close()
	if _, err := os.Stat(dir); err == nil {
		t.Error("the output directory was left")
	}
}

func TestNamesStayText(t *testing.T) {
	dir := t.TempDir()
	if err := sample([2]string{"=<script>|*x*\x1b[2J", everyKind}).writeFiles(dir, nil); err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		pageFile: "=&lt;script&gt;", "compare.svg": "=&lt;script&gt;", "compare.md": `=\<script\>\|\*x\*`,
		"compare.csv": "\n'=<script>",
	} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		if err != nil || !strings.Contains(string(text), want) || strings.Contains(string(text), "\x1b") {
			t.Errorf("%s lacks %q, or has an escape: %v\n%s", file, want, err, text)
		}
	}
}
