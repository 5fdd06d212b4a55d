package guest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// The socket's keep-alive takes 20 s. The second client only keeps the run going.
func TestKeepAliveSparesUnacknowledgedData(t *testing.T) {
	long.ForChange(t)
	const file = "conformance.py"
	needInstalled(t, file)
	s := start(t, launchOf(t, File{Path: filepath.Join("testdata", file)}))
	for _, c := range []struct{ name, fault, timeout string }{
		{"keepalive", "lose request of c1>redis silent on c1 before PING", "925.0s"},
		{"keepalive", "lose reply of c1>redis silent on c1 before PING", "925.0s"},
		{"blocked", "lose reply of c1>redis silent on c1 before BLPOP", "20.0s"},
	} {
		got := transcript(s.run(t, c.name, "lock, wait 1000s", c.fault, 1, "as-deployed: true"))
		if !strings.Contains(got, "\n"+c.timeout+" acquire") {
			t.Errorf("%s: want a timeout after %s, got:\n%s", c.fault, c.timeout, got)
		}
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
