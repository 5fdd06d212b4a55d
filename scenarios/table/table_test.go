package table

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// filled makes a table in this process. A lock is written as LOCK or LOCK:OPTION=VALUE.
// It draws as few cases as the default table.
func filled(t testing.TB, seeds int, locks []string, faults ...string) *Table {
	t.Helper()
	return searched(t, seeds, builtInDrawsPerSeed, locks, faults...)
}

func searched(t testing.TB, seeds, draws int, locks []string, faults ...string) *Table {
	t.Helper()
	table := planned(t, seeds, locks, faults...)
	for _, c := range table.Applicable() {
		c.search.drawsPerSeed = draws
	}
	fill(t, table)
	return table
}

var deaf = Listener{
	Progress: func(int, int) {}, Cell: func(Row, *Cell) error { return nil }, Row: func(int) error { return nil },
}

func fill(t testing.TB, table *Table) {
	t.Helper()
	if err := table.Fill(t.Context(), deaf); err != nil {
		t.Fatal(err)
	}
}

func planned(t testing.TB, seeds int, locks []string, faults ...string) *Table {
	t.Helper()
	req := Request{
		Columns: faults, Seeds: scenarios.SeedsUpTo(seeds), Locks: testLocks, Note: func(string) {},
		CheckOptions: func(campaign.NamedLock, ...*scenarios.Scenario) error { return nil },
	}
	for _, text := range locks {
		parts := strings.Split(text, ":")
		lock := campaign.NamedLock{Name: parts[0], Options: map[string]string{}}
		for _, option := range parts[1:] {
			key, value, _ := strings.Cut(option, "=")
			lock.Options[key] = value
		}
		req.Named = append(req.Named, lock)
	}
	table, err := Plan(t.Context(), req)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

var cells = map[[2]string]*Cell{}

// cellOf makes one cell with the default seeds, once for all tests.
func cellOf(t testing.TB, lock, fault string) *Cell {
	t.Helper()
	key := [2]string{lock, fault}
	if cells[key] == nil {
		cells[key] = filled(t, DefaultSeeds, []string{lock}, fault).Rows[0].Cells[0]
	}
	return cells[key]
}

func columnFile(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "column.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// BenchmarkRow shows which locks the table spends its time on.
func BenchmarkRow(b *testing.B) {
	if testing.Short() {
		b.Skip("it takes a minute")
	}
	for _, lock := range defaultLocks() {
		b.Run(lock.String(), func(b *testing.B) {
			for b.Loop() {
				filled(b, DefaultSeeds, []string{lock.String()})
			}
		})
	}
}

// TestAgreesWithRealServers reads the manual's table of real faults. A lock has two holders in a column, or in one
// form of it, exactly if it had them on real servers under a fault of that kind.
func TestAgreesWithRealServers(t *testing.T) {
	long.ForRelease(t)
	redis := []string{"redis/locker", "redis/getset-repaired", "redis/pubsub", "redis/setnx-px"}
	zooKeeper := []string{"zk/locker", "zk/fair-repaired", "zk/fair-repaired!read-proof", "zk/fair-repaired!sync-proof"}
	for _, test := range []struct {
		column, servers string
		faults, locks   []string
	}{
		{"partition", "Redis", []string{"holder partitioned"}, redis},
		{"data-loss", "Redis", []string{"restarted empty, holder partitioned"}, redis},
		{
			"failover", "Sentinel",
			[]string{"primary partitioned with the holder", "planned failover"},
			append(slices.Clip(redis), "redis/locker:replicas=2"),
		},
		{"data-loss", "Three Redis", []string{"all restarted empty, holder partitioned"}, []string{"redis/redlock"}},
		{"partition/silent", "ZooKeeper", []string{"holder partitioned"}, zooKeeper},
		{"failover", "ZooKeeper", []string{"leader killed"}, zooKeeper},
		{"isolated-server/follower", "ZooKeeper", []string{"follower partitioned with the holder"}, zooKeeper},
		{"isolated-server/leader", "ZooKeeper", []string{"leader partitioned, and replaced at once"}, zooKeeper},
	} {
		var onServers []string
		for _, fault := range test.faults {
			onServers = append(onServers, realOverlaps(t, test.servers, fault)...)
		}
		for _, name := range test.locks {
			column, form, _ := strings.Cut(test.column, "/")
			c := cellOf(t, name, column)
			got := slices.ContainsFunc(c.Cases(), func(tried *TriedCase) bool {
				return strings.HasPrefix(tried.Name, form) && tried.Bad[Overlap] > 0
			})
			name = strings.Replace(name[strings.LastIndexAny(name, "/!")+1:], ":replicas=2", "+replica", 1)
			if want := slices.Contains(onServers, name); got != want || c.Runs == 0 {
				t.Errorf("%s with %s: %+v, but an overlap on real servers is %v", c.Lock, test.column, c.Tally, want)
			}
		}
	}
}

// realOverlaps lists the locks that had two holders in a row of that table.
func realOverlaps(t *testing.T, servers, fault string) (locks []string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/reference/benchmarks.md")
	_, row, found := strings.Cut(string(page), "| "+servers+" | "+fault+" | ")
	if !found {
		t.Fatalf("the manual has no row for %s, %s: %v", servers, fault, err)
	}
	row, _, _ = strings.Cut(row, "\n")
	results := strings.Split(strings.TrimSuffix(row, " |"), " | ")
	for part := range strings.SplitSeq(strings.Replace(results[1], "the same", results[0], 1), "; ") {
		if anomalies, names, _ := strings.Cut(part, ": "); strings.Contains(anomalies, "overlap") {
			locks = append(locks, strings.Split(strings.ReplaceAll(names, "`", ""), ", ")...)
		}
	}
	return locks
}

func TestOnlyContendedFaultsCount(t *testing.T) {
	const contended = "clients: 2\nprogram: {others: [lock, work 100ms, unlock, repeat 2]}\nheal: 1s\nuntil: 2s\n"
	for _, test := range []struct {
		name, text string
		want       Result
	}{
		{"hit", contended + "faults: [pause c1 for 1ms in its section]", OK},
		{"at-start", contended + "faults: [clock c1 offset +1s]", OK},
		{"never-injected", contended + "faults: ['pause c1 for 1ms in its section #9']", NotTested},
		{"only-the-stage", contended + "faults: [clock c1 offset +1s, crash c1 at 9s]", NotTested},
		{"after-the-contention", contended + "faults: [pause c1 for 1ms at 900ms]", NotTested},
		{"alone", strings.Replace(contended, "clients: 2", "clients: 1", 1), NotTested},
	} {
		file := columnFile(t, "name: "+test.name+"\n"+test.text)
		table := filled(t, 2, []string{"redis/setnx-px"}, file)
		if got := table.Rows[0].Cells[0].Results(); len(got) != 1 || got[0] != test.want {
			t.Errorf("%s: %v, want %s", test.name, got, test.want.Name)
		}
	}
}

// The first row is told before the last one has begun.
func TestRowsAreToldWhenComplete(t *testing.T) {
	table := planned(t, 1, []string{"redis/setnx-px", "zk/herd", "zk/polling"}, "long-work")
	var order, runsThen []int
	l := deaf
	l.Row = func(row int) error {
		order, runsThen = append(order, row), append(runsThen, Histories(table.Rows[row].Applicable()))
		if last := Histories(table.Rows[2].Applicable()); row == 0 && last > 0 {
			t.Errorf("the last row had %d runs by then", last)
		}
		return nil
	}
	err := table.Fill(t.Context(), l)
	if err != nil || !slices.Equal(order, []int{0, 1, 2}) {
		t.Fatal(order, err)
	}
	for i, r := range table.Rows {
		if runs := Histories(r.Applicable()); runs != runsThen[i] || runs == 0 {
			t.Errorf("row %d was told after %d of %d runs", i, runsThen[i], runs)
		}
	}
}

func TestReentryNeedsADeclaration(t *testing.T) {
	for _, column := range []string{"reentry", "reentry/nested"} {
		table := planned(t, 1, []string{"redis/locker", "redis/setnx-px"}, column)
		if table.Rows[0].Cells[0] == nil || table.Rows[1].Cells[0] != nil {
			t.Errorf("%s must apply only to the reentrant lock", column)
		}
	}
}
