package compare

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/compare/cases"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// beyondTheTable lists the mutants that cannot get a worse row, by the reason.
var beyondTheTable = map[string][]string{
	"needs a re-acquire, threads or equal owner IDs": {
		"reentry-without-compare", "relative-count", "reentry-after-loss", "failed-unlock-keeps-level",
		"inner-release-frees", "owner-blind", "owner-by-name-only",
	},
	"needs a fault or a server state that has no column": {
		"refused-unlock-keeps-hold", "string-order", "foreign-nodes-counted", "requested-timeout", "counter-trusted",
		"delete-by-name",
	},
	"only delays clients, or changes their order": {
		"no-cleanup-after-unknown", "record-without-ttl", "renewal-not-retried", "queue-ignored", "own-grant-refused",
		"no-cleanup", "no-tombstone", "no-cutoff", "handoff-lasts-lease", "subscribe-late", "publish-before-delete",
		"broken-subscription-ignored", "cleanup-of-granted-only", "context-ignored", "redis/locker!release-not-retried",
	},
	"only misreports; the holder still has its deadline": {
		"no-loss-report", "no-loss-signal", "resent-release-lost", "error-is-taken",
	},
}

// TestMutantsGetWorseRows measures how hard the table tries: nine in ten mutants must have a result that their lock has
// not.
func TestMutantsGetWorseRows(t *testing.T) {
	long.ForRelease(t)
	tried, missed := 0, []string(nil)
	for _, entry := range runner.Catalogue().List() {
		for _, a := range entry.Ablations {
			if isBeyondTheTable(entry.Name, a.Name) {
				continue
			}
			mutant := entry.Name + "!" + a.Name + optionFor(a)
			t.Run(strings.ReplaceAll(mutant, "/", "-"), func(t *testing.T) {
				tried++
				if !hasWorseRow(t, mutant, entry.Name+optionFor(a)) {
					missed = append(missed, mutant)
				}
			})
		}
	}
	t.Logf("%d of %d have a worse row; not so %v", tried-len(missed), tried, missed)
	if 10*len(missed) > tried {
		t.Fail()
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
	return map[string]string{"with renew=on": ":renew=on", "with replicas": ":replicas=2"}[condition]
}

func hasWorseRow(t *testing.T, mutant, lock string) bool {
	t.Helper()
	// Most mutants show in the first of these.
	for _, column := range slices.Concat([]string{"none", "timeout", "pause", "lost-reply"}, cases.Names) {
		if strings.HasPrefix(lock, "redis/") && (column == "session-expiry" || column == "isolated-server") {
			continue
		}
		c := cellOf(t, mutant, column)
		for _, r := range anomalyResults {
			if c.bad[r] > 0 && cellOf(t, lock, column).bad[r] == 0 {
				t.Logf("%s in %s/%s", r.word, column, c.witnesses[r][0].Name)
				return true
			}
		}
	}
	return false
}
