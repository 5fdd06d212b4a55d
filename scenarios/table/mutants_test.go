package table

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

// beyondTheTable lists the mutants that cannot get a worse row, by the reason.
var beyondTheTable = map[string][]string{
	"needs a fault during a re-acquire": {
		"reentry-without-compare", "relative-count", "failed-unlock-keeps-level",
	},
	"needs a fault or a server state that has no column": {
		"refused-unlock-keeps-hold", "string-order", "foreign-nodes-counted", "requested-timeout", "counter-trusted",
		"delete-by-name",
	},
	"needs two faults at once": {"grace-halved"},
	"only delays clients, or changes their order": {
		"no-cleanup-after-unknown", "record-without-ttl", "renewal-not-retried", "queue-ignored", "own-grant-refused",
		"no-cleanup", "no-tombstone", "no-cutoff", "handoff-lasts-lease", "subscribe-late", "publish-before-delete",
		"broken-subscription-ignored", "cleanup-of-granted-only", "context-ignored", "redis/locker!release-not-retried",
	},
	"only misreports; the holder still has its deadline": {
		"no-loss-report", "no-loss-signal", "resent-release-lost", "error-is-taken", "reentry-after-loss",
	},
}

// missedMutants should get a worse row, and do not.
var missedMutants = []string{
	"redis/locker!renewal-without-compare", "redis/locker!no-drift-allowance",
	"zk/fair-repaired!stale-search", "zk/locker!stale-search",
}

// TestMutantsGetWorseRows measures how hard the table tries: a mutant must have a result that its lock has not.
func TestMutantsGetWorseRows(t *testing.T) {
	long.ForRelease(t)
	for _, entry := range runner.Catalogue().List() {
		for _, a := range entry.Ablations {
			if isBeyondTheTable(entry.Name, a.Name) || slices.Contains(isolatedMutants, entry.Name+"!"+a.Name) {
				continue
			}
			mutant, lock := entry.Name+"!"+a.Name+optionFor(a), entry.Name+optionFor(a)
			t.Run(strings.ReplaceAll(mutant, "/", "-"), func(t *testing.T) {
				// The first seed finds most of them, at a fraction of the cost.
				found := hasWorseRow(t, mutant, lock, 1) || hasWorseRow(t, mutant, lock, DefaultSeeds)
				if want := !slices.Contains(missedMutants, mutant); found != want {
					t.Errorf("a worse row: %v, want %v", found, want)
				}
			})
		}
	}
}

// isolatedMutants overlap under isolated-server. So does their lock, but only in the form catching-up.
var isolatedMutants = []string{
	"zk/fair-repaired!read-proof", "zk/fair-repaired!sync-proof", "zk/fair-repaired!whole-timeout",
}

func TestMutantsOverlapInFurtherForms(t *testing.T) {
	long.ForRelease(t)
	overlaps := func(lock string) bool {
		c := searched(t, DefaultSeeds, DrawsPerSeed, []string{lock}, "isolated-server").Rows[0].Cells[0]
		return slices.ContainsFunc(c.Cases(), func(tried *TriedCase) bool {
			return tried.Name != "catching-up" && tried.Bad[Overlap] > 0
		})
	}
	for _, lock := range append([]string{"zk/fair-repaired"}, isolatedMutants...) {
		if got, want := overlaps(lock), slices.Contains(isolatedMutants, lock); got != want {
			t.Errorf("%s overlaps in a further form: %v, want %v", lock, got, want)
		}
	}
}

func isBeyondTheTable(lock, ablation string) bool {
	for _, names := range beyondTheTable {
		if slices.Contains(names, ablation) || slices.Contains(names, lock+"!"+ablation) {
			return true
		}
	}
	return false
}

// optionFor switches on the feature whose safeguard a mutant lacks.
func optionFor(a impl.Ablation) string {
	condition, _, _ := strings.Cut(a.About, ":")
	return map[string]string{
		"with renew=on": ":renew=on", "with grace": ":grace=on:replicas=1",
		"with replicas": ":recovery-wait=off:replicas=2", // the wait would hide the overlap
	}[condition]
}

// columnsOfLock begins with those that show the most mutants.
func columnsOfLock(lock string) []string {
	first := []string{"none", "long-work", "timeout", "pause", "slow-request", "lost-reply"}
	if entry, err := runner.Catalogue().Lookup(strings.Split(lock, ":")[0]); err == nil && entry.Guarantees.Reentrant {
		first = slices.Insert(first, 0, "reentry")
	}
	return append(first, slices.DeleteFunc(slices.Clone(cases.Names), func(name string) bool {
		needsZooKeeper := name == "session-expiry" || name == "isolated-server"
		return slices.Contains(first, name) || name == "reentry" || needsZooKeeper && strings.HasPrefix(lock, "redis/")
	})...)
}

func hasWorseRow(t *testing.T, mutant, lock string, seeds int) bool {
	t.Helper()
	for _, column := range columnsOfLock(lock) {
		c := searched(t, seeds, DrawsPerSeed, []string{mutant}, column).Rows[0].Cells[0]
		for _, r := range AnomalyResults {
			if c.Bad[r] == 0 || cellOf(t, lock, column).Bad[r] > 0 {
				continue
			}
			// The lock's cell has fewer draws, so the lock has to pass this very case too.
			w := c.Witnesses[r][0]
			if filled(t, int(w.Seed), []string{lock}, column+"/"+w.Name).Rows[0].Cells[0].Bad[r] == 0 {
				t.Logf("%s in %s/%s", r.Name, column, w.Name)
				return true
			}
		}
	}
	return false
}
