package redislock

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// BenchmarkScriptsAlone compares the rate of uncontended grants with that of their two requests, sent by a bare loop.
// The two take short turns, and the ratio is the median of those of the rounds.
func BenchmarkScriptsAlone(b *testing.B) {
	const grantsPerTurn = 200
	server := realserver.NewNetwork(b).Redis()
	client := redis.NewClient(&redis.Options{Addr: server.Direct})
	locks, err := New(client)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = errors.Join(locks.Close(), client.Close()) })
	grant := func(ctx context.Context) error { return locks.Do(ctx, "job", noWork) }
	turn := func(grants int, grant func(context.Context) error) float64 {
		began := time.Now()
		for range grants {
			if err := grant(b.Context()); err != nil {
				b.Fatal(err)
			}
		}
		return time.Since(began).Seconds()
	}
	turn(1, grant) // waits for the new server
	var requests [][]any
	client.AddHook(stepHook{step: func(command redis.Cmder, replied bool) {
		if replied && len(requests) < 2 {
			requests = append(requests, command.Args())
		}
	}})
	turn(1, grant)
	scripts := func(ctx context.Context) error {
		return errors.Join(client.Do(ctx, requests[0]...).Err(), client.Do(ctx, requests[1]...).Err())
	}
	var ratios []float64
	for b.Loop() {
		ratios = append(ratios, turn(grantsPerTurn, scripts)/turn(grantsPerTurn, grant))
	}
	slices.Sort(ratios)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(ratios[len(ratios)/2], "ratio")
}
