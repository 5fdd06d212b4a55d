package gates

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Each file was written by the release that it is named after. If nothing is lost on reading, it is written back as
// it was, apart from comments.
func TestOldBaselinesLoad(t *testing.T) {
	var locks *runner.Locks
	for _, name := range []string{"node/leader", "python/Job", "python/Lock", "python/OneShot", "python/Timestamp"} {
		locks = locks.With(impl.Entry{Name: name, Library: true})
	}
	files, _ := filepath.Glob("testdata/baselines/*.yaml")
	if len(files) == 0 {
		t.Fatal("there are no baselines")
	}
	comment := regexp.MustCompile(`(?m)^#.*\n`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		b, err := campaign.ParseBaseline(locks, file, text)
		if err != nil {
			t.Fatal(err)
		}
		if comment.ReplaceAllString(b.String(), "") != comment.ReplaceAllString(string(text), "") {
			t.Errorf("%s is read as:\n%s", file, b)
		}
	}
}
