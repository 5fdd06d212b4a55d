package guest

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// The socket's keep-alive takes 20 s. The second client only keeps the run going.
func TestKeepAliveSparesUnacknowledgedData(t *testing.T) {
	long.ForChange(t)
	const file = "conformance.py"
	needInstalled(t, file)
	s := start(t, launchOf(t, File{Path: filepath.Join("testdata", file)}))
	const lost = "lose request of c1>redis silent on c1 before PING"
	got := transcript(s.run(t, "keepalive", "lock, wait 1000s", lost, 1, "as-deployed: true"))
	if !regexp.MustCompile(`\n925.0s acquire`).MatchString(got) {
		t.Errorf("want a timeout after 925 s, got:\n%s", got)
	}
}

// testKeepAlive has the server lose power under an idle connection. The second client only keeps the run going.
func (s subject) testKeepAlive(t *testing.T) {
	const faults = "cut c2-redis for 10ms reset at 50ms\ncrash redis silent at 100ms"
	got := transcript(s.run(t, "idle", "lock, wait 30s", faults, 1, "as-deployed: true"))
	if !regexp.MustCompile(`^timeout\n(?s:.*)\n20.0s acquire`).MatchString(got) {
		t.Errorf("want a timeout after 20 s, got:\n%s", got)
	}
}
