package compare

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

// filled makes a table in this process. A lock is written as LOCK or LOCK:OPTION=VALUE.
// It draws as few cases as the default table.
func filled(t testing.TB, seeds int, locks []string, faults ...string) *table {
	t.Helper()
	return searched(t, seeds, builtInDrawsPerSeed, locks, faults...)
}

func searched(t testing.TB, seeds, draws int, locks []string, faults ...string) *table {
	t.Helper()
	table := planned(t, seeds, locks, faults...)
	for _, c := range table.applicable() {
		c.search.drawsPerSeed = draws
	}
	fill(t, table)
	return table
}

var deaf = listener{
	progress: func(int, int) {}, cell: func(row, *cell) error { return nil }, row: func(int) error { return nil },
}

func fill(t testing.TB, table *table) {
	t.Helper()
	if err := table.fill(t.Context(), deaf); err != nil {
		t.Fatal(err)
	}
}

func planned(t testing.TB, seeds int, locks []string, faults ...string) *table {
	t.Helper()
	c := &command{flags: source.SearchFlags{In: &source.LockSource{Locks: testLocks}, Seeds: scenarios.SeedsUpTo(seeds)}}
	for _, text := range locks {
		parts := strings.Split(text, ":")
		lock := source.NamedLock{Name: parts[0], Options: map[string]string{}}
		for _, option := range parts[1:] {
			key, value, _ := strings.Cut(option, "=")
			lock.Options[key] = value
		}
		c.flags.Named = append(c.flags.Named, lock)
	}
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetErr(io.Discard)
	table, err := c.plan(cmd, faults)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

var cells = map[[2]string]*cell{}

// cellOf makes one cell with the default seeds, once for all tests.
func cellOf(t testing.TB, lock, fault string) *cell {
	t.Helper()
	key := [2]string{lock, fault}
	if cells[key] == nil {
		cells[key] = filled(t, defaultSeeds, []string{lock}, fault).rows[0].cells[0]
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
				filled(b, defaultSeeds, []string{lock.String()})
			}
		})
	}
}

// TestAgreesWithRealServers reads the manual's table of real faults. A lock has two holders in a column, or in one
// form of it, exactly if it had them on real servers under a fault of that kind.
func TestAgreesWithRealServers(t *testing.T) {
	long.ForChange(t)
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
			got := slices.ContainsFunc(c.cases(), func(tried *triedCase) bool {
				return strings.HasPrefix(tried.name, form) && tried.bad[resultOverlap] > 0
			})
			name = strings.Replace(name[strings.LastIndexAny(name, "/!")+1:], ":replicas=2", "+replica", 1)
			if want := slices.Contains(onServers, name); got != want || c.runs == 0 {
				t.Errorf("%s with %s: %+v, but an overlap on real servers is %v", c.lock, test.column, c.tally, want)
			}
		}
	}
}

// realOverlaps lists the locks that had two holders in a row of that table.
func realOverlaps(t *testing.T, servers, fault string) (locks []string) {
	t.Helper()
	page, err := os.ReadFile("../../../../docs/reference/benchmarks.md")
	_, row, found := strings.Cut(string(page), "| "+servers+" | "+fault+" | ")
	if !found {
		t.Fatalf("the manual has no row for %s, %s: %v", servers, fault, err)
	}
	results := strings.Split(strings.TrimSuffix(firstLine(row), " |"), " | ")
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
		want       result
	}{
		{"hit", contended + "faults: [pause c1 for 1ms in its section]", resultOK},
		{"at-start", contended + "faults: [clock c1 offset +1s]", resultOK},
		{"never-injected", contended + "faults: ['pause c1 for 1ms in its section #9']", resultNotTested},
		{"only-the-stage", contended + "faults: [clock c1 offset +1s, crash c1 at 9s]", resultNotTested},
		{"after-the-contention", contended + "faults: [pause c1 for 1ms at 900ms]", resultNotTested},
		{"alone", strings.Replace(contended, "clients: 2", "clients: 1", 1), resultNotTested},
	} {
		file := columnFile(t, "name: "+test.name+"\n"+test.text)
		table := filled(t, 2, []string{"redis/setnx-px"}, file)
		if got := table.rows[0].cells[0].results(); len(got) != 1 || got[0] != test.want {
			t.Errorf("%s: %v, want %s", test.name, got, test.want.name)
		}
	}
}
