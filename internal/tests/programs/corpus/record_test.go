package corpus

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/dev/recorded"
)

var recordFlag = flag.Bool("record-runs", false, "save the smallest run of each defect and fix in "+recordedRuns)

const (
	recordedRuns = "../../../../checker/explain/cause/testdata/runs"
	// largestRecord keeps the tests of package cause within seconds.
	largestRecord = 6 << 10
)

var (
	recordLock sync.Mutex
	// checkout matches the part of a source file's path that differs between machines.
	checkout = regexp.MustCompile(`^.*?(/pkg/mod/|/internal/tests/|/examples/|/impl/)`)
)

// record saves a row's run for the tests of package cause, unless a smaller one has its defect and fix.
func (r row) record(t *testing.T, res *result) {
	if !*recordFlag || !res.violated || res.Evidence == nil || r.design.guest != nil {
		return
	}
	run := recorded.Run{
		Row: r.name(), History: res.Timeline.History, Evidence: res.Evidence,
		Violated: cause.Violated{Property: res.choice.Property, Violation: res.choice.Violation},
	}
	data := cause.Join(res.Timeline, res.Timeline.Header.Lock, res.Evidence)
	explained := data.Explain(run.Violation)
	name := explained.Defect(run.Property, run.Violation).Name
	fix := cause.Observed(data.Facts(run.Violated, explained)).Selector(name)
	file := filepath.Join(recordedRuns, slug(name+" "+fix)+recorded.Extension)
	content, err := run.Encode(func(path string) string { return checkout.ReplaceAllString(path, "$1") })
	if err != nil {
		t.Fatal(err)
	}
	recordLock.Lock()
	defer recordLock.Unlock()
	if old, err := os.ReadFile(file); len(content) <= largestRecord && (err != nil || len(content) < len(old)) {
		writeFile(t, file, string(content))
	}
}
