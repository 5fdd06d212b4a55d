package clocks

import (
	"context"
	"errors"
	"net"
	"os"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
)

// seen is the hash of the first run in this process: go test -cpu runs the tests anew with other processors.
var seen uint64

// TestRedisRepeats runs a lock as many write it, on three machines whose clocks differ, one of which is paused.
func TestRedisRepeats(t *testing.T) {
	for range 3 {
		held := 0
		result := sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(w *sim.World) {
			server := redis.NewMachine(w, redis.Options{Name: "redis"})
			defer server.Release()
			for i, name := range []string{"c1", "c2", "c3"} {
				p := w.NewNode(sim.NodeConfig{Name: name}).Process()
				p.Node().SetClockDrift(int64(i) * 100_000)
				p.Node().SetClockOffset(time.Duration(i) * time.Minute)
				p.Go("main", func() { held += holdLock(t) })
			}
			w.At(3*time.Second, w.Node("c2").Pause)
			w.At(7*time.Second, w.Node("c2").Resume)
			w.RunUntil(time.Minute, nil)
		})
		if result.Err != nil || len(result.Leaks) > 0 || held != 30 {
			t.Fatalf("error %v, leaks %v, held %d times, want 30", result.Err, result.Leaks, held)
		}
		if seen != 0 && result.Hash != seen {
			t.Fatalf("hash %x, before %x", result.Hash, seen)
		}
		seen = result.Hash
	}
}

// holdLock takes and releases a lock ten times, by a client with the options that it has by itself.
func holdLock(t *testing.T) (times int) {
	client := goredis.NewClient(&goredis.Options{Addr: "redis:6379"})
	defer client.Close()
	for times < 10 {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		token := time.Now().String()
		taken, err := client.SetNX(ctx, "lock", token, 2*time.Second).Result()
		if err != nil && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Error(err)
		}
		if taken {
			time.Sleep(100 * time.Millisecond)
			client.Del(ctx, "lock")
			times++
		}
		cancel()
		time.Sleep(50 * time.Millisecond)
	}
	return times
}

// TestLookup: a name is the address of a machine, and there are no others.
func TestLookup(t *testing.T) {
	sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(w *sim.World) {
		w.NewNode(sim.NodeConfig{Name: "c1"}).Process().Go("main", func() {
			if found, err := net.LookupHost("redis"); err != nil || len(found) != 1 || found[0] != "redis" {
				t.Errorf("found %v, %v", found, err)
			}
			if found, err := net.LookupIP("redis"); err == nil {
				t.Errorf("found %v", found)
			}
			if conn, err := net.DialTimeout("tcp", "127.0.0.1:22", time.Second); err == nil {
				t.Errorf("connected to %v", conn.RemoteAddr())
			}
		})
		w.RunUntil(time.Minute, nil)
	})
}

// TestReadDeadline: the time-out of a connection is one of the machine's clock.
func TestReadDeadline(t *testing.T) {
	sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(w *sim.World) {
		defer redis.NewMachine(w, redis.Options{Name: "redis"}).Release() // it says nothing by itself
		p := w.NewNode(sim.NodeConfig{Name: "c1"}).Process()
		p.Node().SetClockDrift(-500_000)
		p.Node().SetClockOffset(time.Hour)
		took := time.Duration(0)
		p.Go("main", func() {
			conn, err := p.Dial(context.Background(), "tcp", "redis:6379")
			if err != nil {
				t.Error(err)
				return
			}
			start := w.Now()
			_ = conn.SetReadDeadline(time.Now().UTC().Add(time.Second))
			_, err = conn.Read(make([]byte, 1))
			if !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Error(err)
			}
			took = w.Now() - start
		})
		w.RunUntil(time.Minute, nil)
		near(t, "a second of a clock that goes at half the speed", took, 2*time.Second)
	})
}
