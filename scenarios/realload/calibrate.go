package realload

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/scenarios"
)

// A calibration repeats its probes in rounds and takes medians, since other work on the machine comes and goes. The
// first rounds only warm the server up.
const (
	warmUpRounds   = 2
	rounds         = 7
	probesPerRound = 7
)

// Calibrate measures the service times of the server in about the given time, and sets them in the profile.
func (s Server) Calibrate(ctx context.Context, budget time.Duration, profile *scenarios.Profile) error {
	bounded, cancel := context.WithTimeout(ctx, 2*budget+2*patience)
	defer cancel()
	var all []scenarios.Profile
	err := s.use(bounded, nil, func(opened session) error {
		for range rounds {
			p, err := opened.calibrate(bounded, budget/rounds/probesPerRound)
			if ctx.Err() == nil && bounded.Err() != nil {
				return errors.New("the server is too slow to measure in this time; allow more")
			} else if err != nil {
				return err
			}
			all = append(all, p)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for i, field := range s.timesOf(profile) {
		var values []time.Duration
		for k := warmUpRounds; k < rounds; k++ {
			values = append(values, *s.timesOf(&all[k])[i])
		}
		*field = twoDigits(max(median(values), 0)) // noise can make a small difference negative
	}
	return nil
}

func (s Server) timesOf(p *scenarios.Profile) []*time.Duration {
	if z := &p.ZooKeeper; s.Kind == scenarios.ZooKeeperMachine {
		return []*time.Duration{&z.Read, &z.Write, &z.Sync, &z.Child, &z.Watch}
	}
	r := &p.Redis
	return []*time.Duration{&r.Command, &r.Script, &r.Call, &r.Kilobyte, &r.Subscriber}
}

func twoDigits(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d/unit >= 100 {
		unit *= 10
	}
	return d.Round(unit)
}

// repeat has workers make a request again and again for a time, each at least once, and counts the requests.
func repeat(ctx context.Context, span time.Duration, workers int, request func(worker int) error) (int64, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var count atomic.Int64
	var group sync.WaitGroup
	end := time.Now().Add(span)
	for worker := range workers {
		group.Go(func() {
			for first := true; first || time.Now().Before(end) && ctx.Err() == nil; first = false {
				if err := request(worker); err != nil {
					fail(err)
				}
				count.Add(1)
			}
		})
	}
	group.Wait()
	return count.Load(), context.Cause(ctx)
}
