package table

import (
	"slices"
	"testing"
	"time"
)

func TestFamilies(t *testing.T) {
	published := []string{"redis/getset", "redis/getset-repaired", "zk/fair", "zk/fair-repaired"}
	if got := ExpandFamilies([]string{" Published", "zk/herd"}); !slices.Equal(got, append(published, "zk/herd")) {
		t.Errorf("%q", got)
	}
	var rows []string
	for _, lock := range defaultLocks() {
		rows = append(rows, lock.String())
	}
	if got := ExpandFamilies(FamilyNames()); !slices.Equal(got, rows) {
		t.Errorf("the families have %q, and the default table %q", got, rows)
	}
}

func TestDepthDependsOnTheCell(t *testing.T) {
	for _, test := range []struct {
		seeds        int
		lock, column string
		want         int
	}{
		{DefaultSeeds, "redis/setnx-px", "crash", builtInDrawsPerSeed},
		{DefaultSeeds + 1, "redis/setnx-px", "crash", DrawsPerSeed},
		{DefaultSeeds, "redis/setnx-px:tokens=counter", "crash", DrawsPerSeed},
		{DefaultSeeds, "redis/setnx-px", drawnColumn(t, "crash c1 WHEN"), DrawsPerSeed},
	} {
		c := planned(t, test.seeds, []string{test.lock}, test.column).Rows[0].Cells[0]
		if c.search.drawsPerSeed != test.want {
			t.Errorf("%+v: %d draws for each seed", test, c.search.drawsPerSeed)
		}
	}
}

func TestLeaseBesideUsersLocks(t *testing.T) {
	on := func(server string, lease time.Duration) (l Lock) {
		l.Entry.Backend, l.lease = server, lease
		return l
	}
	for name, test := range map[string]struct {
		users []Lock
		want  time.Duration
	}{
		"one lease":      {[]Lock{on("redis", time.Minute), on("redis", time.Minute)}, time.Minute},
		"two leases":     {[]Lock{on("redis", time.Minute), on("redis", time.Second)}, builtInLease},
		"another server": {[]Lock{on("zookeeper", time.Minute)}, builtInLease},
		"too long":       {[]Lock{on("redis", time.Hour)}, builtInLease},
	} {
		if got := leaseBeside(test.users, on("redis", 0)); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}
