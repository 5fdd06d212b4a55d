//go:build unix

package guest

import (
	"context"
	"crypto/rand"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// textbook is the first lock of each file of pairs in examples/guests, in Go.
func textbook(m *picklock.Machine) (picklock.Mutex, error) {
	const release = `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0`
	client, token := m.Redis(), ""
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			for token = rand.Text(); ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
				if acquired, err := client.SetNX(ctx, m.Key(), token, m.Lease()).Result(); acquired || err != nil {
					return err
				}
			}
			return ctx.Err()
		},
		Unlock: func(ctx context.Context) error { return client.Eval(ctx, release, []string{m.Key()}, token).Err() },
	}, nil
}

func ownCPU() time.Duration {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used)
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// playSuite runs one seed of every scenario, and returns how many those are and the CPU time of this process.
func playSuite(b *testing.B, lock Lock, seed uint64) (int, time.Duration) {
	runner.Register(lock.Entry)
	suite := lock.Description.Suite()
	before := ownCPU()
	for _, scenario := range suite {
		setup := runner.Setup{Scenario: scenario, Implementation: lock.Entry.Name, Seed: seed}
		if _, err := runner.Finish(new(testing.T), setup); err != nil {
			b.Fatal(err)
		}
	}
	return len(suite), ownCPU() - before
}

// BenchmarkTextbook compares the CPU time of a guest and its worker with that of the same lock in Go. The guest's start
// and its JIT compiler are included, so the ratio falls with the number of iterations.
func BenchmarkTextbook(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // as in a worker
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	entry, err := picklock.Lock{New: textbook, Lease: redisLease}.Entry("go")
	if err != nil {
		b.Fatal(err)
	}
	entry.Guest = true
	reference := Lock{entry, campaign.DescriptionOf(entry, 0, redisLease)}
	for _, file := range []string{"python/pairs.py", "node/pairs.js", "java/Pairs.java"} {
		b.Run(filepath.Dir(file), func(b *testing.B) {
			runtime.GOMAXPROCS(1)
			g, err := Start(b.Context(), prepare(b, File{Path: filepath.Join("../../../examples/guests", file)}))
			if err != nil {
				b.Skipf("the example's libraries are needed: %v", err)
			}
			g.ShareProcessor()
			lock := g.named("Lock")
			var seeds int
			var inGo, inWorker time.Duration
			for seed := uint64(1); b.Loop(); seed++ {
				n, reference := playSuite(b, reference, seed)
				_, worker := playSuite(b, lock, seed)
				seeds, inGo, inWorker = seeds+n, inGo+reference, inWorker+worker
			}
			total := inWorker + g.Close()
			b.ReportMetric(float64(total)/float64(inGo), "times-go")
			b.ReportMetric(total.Seconds()*1000/float64(seeds), "cpu-ms/seed")
			b.ReportMetric(inWorker.Seconds()*1000/float64(seeds), "worker-ms/seed")
			b.ReportMetric(float64(g.process.steps.Load()/2)/float64(seeds), "steps/seed")
		})
	}
}
