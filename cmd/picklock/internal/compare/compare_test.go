package compare

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/internal/anomaly"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

// filled makes a table in this process. A lock is written as LOCK or LOCK:OPTION=VALUE.
func filled(t *testing.T, seeds int, locks []string, faults ...string) *table {
	t.Helper()
	c := &command{flags: source.SearchFlags{In: &source.LockSource{}, Seeds: scenarios.SeedsUpTo(seeds)}}
	for _, text := range locks {
		name, option, _ := strings.Cut(text, ":")
		lock := source.NamedLock{Name: name}
		if key, value, has := strings.Cut(option, "="); has {
			lock.Options = map[string]string{key: value}
		}
		c.flags.Named = append(c.flags.Named, lock)
	}
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetErr(&bytes.Buffer{})
	table, err := c.plan(cmd, faults)
	if err == nil {
		err = c.fill(cmd, table)
	}
	if err != nil {
		t.Fatal(err)
	}
	return table
}

func survived(c *cell) bool { return c.Runs > 0 && c.Failed.Runs == 0 && len(c.Anomalies) == 0 }

// TestEachFaultDoesHarm names, for each column, a lock that only its fault breaks, and one that survives it.
func TestEachFaultDoesHarm(t *testing.T) {
	witnesses := []struct {
		fault, broken string
		by            anomaly.Kind
		survivor      string
	}{
		{"crash", "redis/getset", anomaly.Overlap, "redis/setnx-px"},
		{"pause", "redis/redlock", anomaly.StaleWrite, "redis/setnx-px"},
		{"slow-request", "redis/getset-classic", anomaly.Overlap, "redis/setnx-px"},
		{"lost-request", "zk/go-zookeeper", anomaly.Stuck, "zk/locker"},
		{"lost-reply", "zk/go-zookeeper", anomaly.Stuck, "zk/locker"},
		{"partition", "redis/getset-classic", anomaly.Overlap, "redis/locker"},
		{"client-skew", "redis/getset-classic", anomaly.Overlap, "redis/locker"},
		{"server-clock", "redis/locker", anomaly.Overlap, "zk/locker"},
		{"expiry-race", "redis/getset", anomaly.Overlap, "redis/getset-repaired"},
		{"failover", "redis/locker", anomaly.Overlap, "redis/locker:replicas=1"},
		// Only a lock that waits a lease before it enters survives this, and no built-in one does.
		{"data-loss", "redis/locker:replicas=1", anomaly.Overlap, ""},
		{"session-expiry", "zk/go-zookeeper", anomaly.Overlap, "zk/fair-repaired"},
		{"isolated-server", "zk/locker!read-proof", anomaly.Overlap, "zk/locker"},
	}
	for i, name := range columnNames[1:] {
		w := witnesses[i]
		if w.fault != name {
			t.Fatalf("the column %s has no witness", name)
		}
		cells := filled(t, 3, []string{w.broken}, "none", w.fault).rows[0].cells
		if !survived(cells[0]) || cells[1].Anomalies[w.by].Runs == 0 {
			t.Errorf("%s: %+v without a fault, and %+v with %s", w.broken, cells[0].Observations, cells[1].Observations, name)
		}
		if w.survivor == "" {
			continue
		}
		if c := filled(t, 3, []string{w.survivor}, w.fault).rows[0].cells[0]; !survived(c) {
			t.Errorf("%s with %s: %+v", w.survivor, name, c.Observations)
		}
	}
}

// TestAgreesWithRealServers reads the manual's table of real faults. A lock has two holders in a column exactly if it
// had them on real servers, under one of the faults of that kind.
func TestAgreesWithRealServers(t *testing.T) {
	long.Slow(t)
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
			append(slices.Clip(redis), "redis/locker:replicas=1"),
		},
		{"data-loss", "Three Redis", []string{"all restarted empty, holder partitioned"}, []string{"redis/redlock"}},
		{"partition", "ZooKeeper", []string{"holder partitioned"}, zooKeeper},
		{"failover", "ZooKeeper", []string{"leader killed"}, zooKeeper},
		{"isolated-server", "ZooKeeper", []string{"follower partitioned with the holder"}, zooKeeper},
	} {
		var onServers []string
		for _, fault := range test.faults {
			onServers = append(onServers, realOverlaps(t, test.servers, fault)...)
		}
		for _, r := range filled(t, 4, test.locks, test.column).rows {
			name := r.lock.String()
			name = strings.Replace(name[strings.LastIndexAny(name, "/!")+1:], ":replicas=1", "+replica", 1)
			c := r.cells[0]
			if got, want := c.Anomalies[anomaly.Overlap].Runs > 0, slices.Contains(onServers, name); got != want || c.Runs == 0 {
				t.Errorf("%s with %s: %+v, but an overlap on real servers is %v", r.lock, test.column, c.Observations, want)
			}
		}
	}
}

// realOverlaps lists the locks that had two holders in a row of that table.
func realOverlaps(t *testing.T, servers, fault string) (locks []string) {
	t.Helper()
	page, err := os.ReadFile("../../../../docs/internals/real-servers.md")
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
		file := filepath.Join(t.TempDir(), "column.yaml")
		if err := os.WriteFile(file, []byte("name: "+test.name+"\n"+test.text), 0o600); err != nil {
			t.Fatal(err)
		}
		table := filled(t, 2, []string{"redis/setnx-px"}, file)
		if got := table.labels(table.rows[0].cells[0]); len(got) != 1 || got[0].result != test.want {
			t.Errorf("%s: %v, want %s", test.name, got, test.want.word)
		}
	}
}
