package billing

import (
	"context"
	"testing"

	"github.com/picklock-dev/picklock"
)

func TestRemind(t *testing.T) {
	picklock.TestLeader(t, picklock.Leader{
		Lease: Lease, Within: 3 * Lease,
		New: func(m *picklock.Machine) (Task, error) {
			return func(ctx context.Context) error { return Remind(ctx, m.Duty) }, nil
		},
	})
}
