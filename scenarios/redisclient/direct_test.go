package redisclient

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/picklock-dev/picklock/sim"
)

// TestResend counts tries.
func TestResend(t *testing.T) {
	refused := errors.New("refused by the server")
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	for _, test := range []struct {
		name    string
		ctx     context.Context
		retries int
		err     error
		want    int
	}{
		{"answered", context.Background(), 3, nil, 1},
		{"refused", context.Background(), 3, refused, 1},
		{"unanswered", context.Background(), 3, sim.ErrReset, 4},
		{"late", context.Background(), 1, sim.ErrTimeout, 2},
		{"no server", context.Background(), 2, fmt.Errorf("dial: %w", sim.ErrRefused), 3},
		{"no retries", context.Background(), 0, sim.ErrReset, 1},
		{"called off", ended, 3, sim.ErrReset, 1},
		{"crashed", context.Background(), 3, sim.ErrCrashed, 1},
	} {
		tries := 0
		_, err := resend(test.ctx, test.retries, func() (any, error) { tries++; return nil, test.err })
		if tries != test.want || err != test.err {
			t.Errorf("%s: %d tries and %v, want %d and %v", test.name, tries, err, test.want, test.err)
		}
	}
}
