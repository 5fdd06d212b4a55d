package redislock

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/internal/dev/released"
)

// turnTaker takes the lock "job" once, and returns its token.
type turnTaker func() int64

func currentRelease(t *testing.T, servers *realserver.Sentinel) turnTaker {
	client := connect(t, redis.UniversalOptions{Addrs: servers.Addrs, MasterName: realserver.PrimaryName})
	locks := newLocker(t, client, WithLease(takeoverLease), WithGrace(takeoverLease), WithReplicas(1))
	return func() (token int64) {
		err := locks.Do(within(t, 3*time.Minute), "job", func(_ context.Context, granted int64) error {
			token = granted
			return nil
		})
		if err != nil && !errors.Is(err, ErrLost) { // a slow machine can lose a hold
			t.Fatal(err)
		}
		return token
	}
}

func previousRelease(t *testing.T, servers *realserver.Sentinel, program string) turnTaker {
	arguments := append([]string{takeoverLease.String(), realserver.PrimaryName}, servers.Addrs...)
	process := exec.CommandContext(t.Context(), program, arguments...)
	process.Stderr = t.Output()
	input, errInput := process.StdinPipe()
	output, errOutput := process.StdoutPipe()
	succeed(t, errInput, errOutput, process.Start())
	t.Cleanup(func() { _ = process.Wait() })
	return func() (token int64) {
		_, errWrite := fmt.Fprintln(input)
		_, errRead := fmt.Fscanln(output, &token)
		succeed(t, errWrite, errRead)
		return token
	}
}

// Both releases keep one ledger. If either took the other's for a foreign one, each turn would begin a new epoch.
func TestGraceInARollingUpgrade(t *testing.T) {
	long.ForRelease(t)
	t.Parallel()
	program := released.Build(t, "testdata/previousgrace/main.go")
	for first, name := range []string{"old first", "new first"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			servers := realserver.NewNetwork(t).Sentinel(time.Minute)
			fleet := []turnTaker{previousRelease(t, servers, program), currentRelease(t, servers)}
			var lastToken int64
			var lastEpoch any
			takeTurnsAfter := func(event string, primary *realserver.Redis, cause func()) {
				began := time.Now()
				cause()
				for turn := range 6 {
					token := fleet[(first+turn)%len(fleet)]()
					waited, epoch := time.Since(began), primary.Do("HGET", ledgerKey, "epoch")
					if token <= lastToken || waited < takeoverLease || (epoch != lastEpoch) != (turn == 0) {
						t.Fatalf("turn %d, %v after %s: the token %d follows %d, and the epoch %q follows %q",
							turn, waited, event, token, lastToken, epoch, lastEpoch)
					}
					lastToken, lastEpoch = token, epoch
				}
			}
			takeTurnsAfter("the first use", servers.Primary, func() {})
			takeTurnsAfter("a restart", servers.Primary, func() {
				servers.Primary.Do("SAVE")
				restartServer(servers.Primary)
			})
			takeTurnsAfter("a failover", servers.Replica, func() {
				realserver.Await(t, "Sentinel to begin", func() bool {
					return servers.Sentinels[0].Admin.Do(t.Context(), "SENTINEL", "FAILOVER", realserver.PrimaryName).Err() == nil
				})
				realserver.Await(t, "the promotion", func() bool { return servers.Replica.Info("role") == "master" })
			})
		})
	}
}
