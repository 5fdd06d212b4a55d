package requests

import (
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

func TestGranted(t *testing.T) {
	write := func(sent, ended time.Duration) *exchange {
		return &exchange{Attempt: history.Attempt{Sent: sent, Ended: ended}, leases: true}
	}
	read := &exchange{Attempt: history.Attempt{Sent: 5, Ended: 30}}
	for name, c := range map[string]struct {
		exchanges []*exchange
		want      time.Duration
	}{
		"a read follows":            {[]*exchange{write(1, 2), read}, 2},
		"a renewal follows":         {[]*exchange{write(1, 2), read, write(31, 32)}, 32},
		"the last reply is lost":    {[]*exchange{write(1, 2), write(3, 0)}, 0},
		"an earlier reply is lost":  {[]*exchange{write(1, 0), write(3, 4)}, 4},
		"one of three is late":      {[]*exchange{write(1, 2), write(1, 26), write(1, 2)}, 26},
		"one of three has no reply": {[]*exchange{write(1, 0), write(1, 2), write(1, 2)}, 0},
		"nothing has set a TTL":     {[]*exchange{read}, 0},
	} {
		if got := (&Watch{exchanges: c.exchanges}).Granted(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
