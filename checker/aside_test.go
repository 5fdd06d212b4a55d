package checker

import (
	"fmt"
	"testing"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

func TestQueueIsJoinedAsideFromTheLockKeys(t *testing.T) {
	for _, c := range []struct {
		first, second string
		want          Result
	}{{"c1", "c2", Holds}, {"c2", "c1", Violated}} {
		h, err := sample.ParseScript(fmt.Sprintf(`
			0s c3 invoke try-acquire job
			1s c1 invoke acquire job
			1s server info request job node=c1 command=ZADD call=1
			2s c2 invoke acquire job
			2s server info request job node=c2 command=ZADD call=3
			3s server info request job node=c1 command=ZADD call=1
			3s server info request job node=c2 command=ZADD call=3
			4s %[1]s ok acquire job
			5s %[1]s invoke release job
			5s %[1]s ok release job
			6s %[2]s ok acquire job`, c.first, c.second))
		if err != nil {
			t.Fatal(err)
		}
		h.Header = history.Header{Opaque: true}
		for i := range h.Events {
			h.Events[i].Aside = h.Events[i].F == history.Request
		}
		if v := Check(h, Options{Properties: []Property{Order}, Guarantees: Guarantees{Fair: true}})[0]; v.Result != c.want {
			t.Errorf("%s acquires first: %v", c.first, v)
		}
	}
}
