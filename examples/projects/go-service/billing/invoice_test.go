package billing

import (
	"context"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

func TestInvoice(t *testing.T) {
	picklock.TestJob(t, picklock.Job{
		Lease: Lease, Longest: 20 * time.Second,
		New: func(m *picklock.Machine) (Task, error) {
			return func(ctx context.Context) error { return Invoice(ctx, m.Work) }, nil
		},
	})
}
