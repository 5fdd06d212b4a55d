package rivals

import (
	"context"
	"crypto/rand"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// load has contenders that each acquire one name, hold it, release it, and pause for as long as they have held it.
type load struct {
	contenders int
	shared     bool // they have one client, as goroutines of one process; otherwise each has its own
	hold       time.Duration
	window     time.Duration // is measured, after a quarter as much for warming up
}

// The figures of a sample.
const (
	grantsPerSecond = iota
	requestsPerGrant
	jainIndex
	longestWait // ms
	allocated   // KiB per grant
	retained    // KiB of heap per contender after the load, its client included
	figures
)

type sample [figures]float64

// tally is what one contender got during the window.
type tally struct {
	grants      float64
	longestWait time.Duration
}

func (l load) measure(b *testing.B, s *servers, lib library) (result sample) {
	defer s.closeClients()
	ctx, stop := context.WithTimeout(b.Context(), time.Minute)
	defer stop()
	idle := liveKiB()
	contenders := l.connect(ctx, b, s, lib)

	begin := time.Now().Add(l.window / 4)
	end := begin.Add(l.window)
	tallies := make([]tally, l.contenders)
	var running sync.WaitGroup
	var holders atomic.Int32
	for i, contend := range contenders {
		running.Go(func() { tallies[i] = l.run(ctx, b, contend, &holders, begin, end) })
	}
	var before, after runtime.MemStats
	time.Sleep(time.Until(begin))
	s.requests.Store(0)
	runtime.ReadMemStats(&before)
	time.Sleep(time.Until(end))
	requests := s.requests.Load()
	runtime.ReadMemStats(&after)
	stop()
	running.Wait()

	var grants, squares float64
	for _, t := range tallies {
		grants, squares = grants+t.grants, squares+t.grants*t.grants
		result[longestWait] = max(result[longestWait], 1000*t.longestWait.Seconds())
	}
	result[grantsPerSecond] = grants / l.window.Seconds()
	result[requestsPerGrant] = float64(requests) / grants
	result[jainIndex] = grants * grants / squares / float64(l.contenders)
	result[allocated] = float64(after.TotalAlloc-before.TotalAlloc) / 1024 / grants
	result[retained] = (liveKiB() - idle) / float64(l.contenders)
	return result
}

// connect returns contenders that have each held a new name once, and so have their connections.
func (l load) connect(ctx context.Context, b *testing.B, s *servers, lib library) (contenders []contender) {
	name := rand.Text()
	var c client
	for range l.contenders {
		var err error
		if c == nil || !l.shared {
			if c, err = lib.connect(s); err != nil {
				b.Fatalf("%s: %v", lib.name, err)
			}
		}
		contend := c(name)
		if err := contend(ctx, func() {}); err != nil {
			b.Fatalf("%s: %v", lib.name, err)
		}
		contenders = append(contenders, contend)
	}
	return contenders
}

func (l load) run(ctx context.Context, b *testing.B, contend contender, holders *atomic.Int32, begin, end time.Time) (t tally) {
	var granted time.Time
	work := func() {
		if granted = time.Now(); granted.After(end) {
			return
		}
		if holders.Add(1) > 1 && ctx.Err() == nil {
			b.Error("two contenders hold the lock")
		}
		time.Sleep(l.hold)
		holders.Add(-1)
	}
	for called := time.Now(); called.Before(end); called = time.Now() {
		granted = end // a call that is never granted has waited until then
		if err := contend(ctx, work); err != nil && ctx.Err() == nil {
			b.Error(err)
			break
		}
		if granted.After(begin) {
			t.longestWait = max(t.longestWait, min(granted.Sub(called), end.Sub(called)))
			if granted.Before(end) {
				t.grants++
			}
		}
		time.Sleep(l.hold)
	}
	return t
}

func liveKiB() float64 {
	runtime.GC()
	runtime.GC() // the second one empties each sync.Pool
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / 1024
}
