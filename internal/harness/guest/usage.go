package guest

import (
	"time"

	"github.com/picklock-dev/picklock/internal/base/cputime"
)

// queueing is how long a guest has waited while this process, which owed it an answer, waited for a processor. The
// kernel shows the guest as blocked then.
type queueing struct {
	served     int64
	own, total time.Duration
}

// add takes the number of the guest's lines and guarded system calls so far, and the delay of this process.
func (q *queueing) add(served int64, own time.Duration) time.Duration {
	if served != q.served {
		q.total += max(own-q.own, 0)
	}
	q.served, q.own = served, own
	return q.total
}

func (p *process) usage(q *queueing) cputime.Usage {
	u, served := cputime.Of(p.command.Process.Pid), p.lines.Load()
	if p.guard != nil {
		served += p.guard.Answered()
	}
	u.Delay += q.add(served, cputime.OwnDelay())
	return u
}
