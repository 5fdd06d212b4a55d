package checker

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

// The session of c1 expires while its acquire is under way, and c2 has the lock when that acquire succeeds.
func TestAcquireThatOutlivesItsSession(t *testing.T) {
	for name, c := range map[string]struct {
		afterExpiry string
		want        Result
	}{
		"its reply was late":       {"", Holds},
		"it was served again":      {"13s server info request /job node=c1 command=getChildren", Violated},
		"it was only sent a watch": {"13s server info request /job node=c1 command=event", Holds},
	} {
		h, err := sample.ParseScript(`
			1s c1 invoke acquire /job
			1s server info request /job node=c1 command=getChildren
			1s fault info fault kind=cut from=c1 for=11.5s
			2s c2 invoke acquire /job
			2s server info request /job node=c2 command=getChildren
			11s server info request /job node=c1 command=expire
			11.1s c2 ok acquire /job deadline=21s
			` + c.afterExpiry + `
			14s c1 ok acquire /job
			15s c1 invoke release /job
			16s c2 invoke release /job
			17s c3 invoke acquire /job
			17s c3 ok acquire /job
			18s c3 invoke release /job`)
		if err != nil {
			t.Fatal(err)
		}
		h.Header = history.Header{Lease: 10 * time.Second, Opaque: true}
		if v := verdictOn(NewTimeline(h), MutualExclusion); v.Result != c.want {
			t.Errorf("%s: %v", name, v)
		}
	}
}
