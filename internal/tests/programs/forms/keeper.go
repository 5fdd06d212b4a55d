package forms

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// keeper extends a hold until it is stopped, and knows how long the hold is certain.
type keeper struct {
	lease   time.Duration
	running context.Context // ends with the program
	lacks   Lacks
	unsure  bool // an extension may succeed after the hold has ended

	mu    sync.Mutex
	until time.Time
	lost  chan struct{} // closed when the hold is over before its time
	stop  context.CancelFunc
	ended atomic.Bool // a hold was over before its time
}

// sessionKeeper checks a hold on ZooKeeper by reads. In an ensemble a partitioned server answers those too.
func sessionKeeper(running context.Context, m *picklock.Machine, lacks Lacks) *keeper {
	return &keeper{lease: m.SessionTimeout(), running: running, lacks: lacks, unsure: len(m.Servers()) > 1}
}

// promised is the deadline that the lock can state, or zero.
func (k *keeper) promised() time.Time {
	if k.unsure {
		return time.Time{}
	}
	return k.Until()
}

// keep begins with a hold that was certain at start. extend asks for one more lease, and reports whether the hold is
// still there.
func (k *keeper) keep(start time.Time, extend func(context.Context) (bool, error)) {
	ctx, cancel := context.WithCancel(k.running)
	lost := make(chan struct{})
	k.mu.Lock()
	k.until, k.lost, k.stop = start.Add(safely(k.lease)), lost, cancel
	k.mu.Unlock()
	if k.lacks(renewal) || k.lacks(renewalForEachHold) && k.ended.Load() {
		return
	}
	pause := k.lease / 3
	if k.lacks(earlyRenewal) {
		pause = k.lease
	}
	lose := sync.OnceFunc(func() { close(lost) })
	extend = k.alarmed(extend, lose)
	go func() {
		for sleep(ctx, min(pause, time.Until(k.Until()))) == nil {
			if !k.extend(ctx, extend) {
				k.ended.Store(true)
				lose()
				return
			}
		}
	}()
}

// alarmed reports the loss on time even if the request overruns its context. go-redis compares that deadline with its
// own timeout on the wall clock, so a backward step can make it wait for the later one.
func (k *keeper) alarmed(extend attempt, lose func()) attempt {
	return func(ctx context.Context) (bool, error) {
		if !k.lacks(failedRenewal) {
			defer time.AfterFunc(time.Until(k.Until()), lose).Stop()
		}
		return extend(ctx)
	}
}

// extend makes one attempt, and reports whether the hold goes on.
func (k *keeper) extend(ctx context.Context, extend func(context.Context) (bool, error)) bool {
	start, until := time.Now(), k.Until()
	request, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	there, err := extend(request)
	switch {
	case k.lacks(failedRenewal) && err != nil, k.lacks(refusedRenewal) && err == nil:
		there, err = true, nil
	case !time.Now().Before(until), err == nil && !there:
		return false
	}
	if k.lacks(startBeforeRequest) {
		start = time.Now()
	}
	if err == nil && ctx.Err() == nil {
		k.mu.Lock()
		k.until = start.Add(safely(k.lease))
		k.mu.Unlock()
	}
	return true
}

// Until is when the hold ends unless it is extended.
func (k *keeper) Until() time.Time {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.until
}

// Lost is closed when the hold is over before its time.
func (k *keeper) Lost() <-chan struct{} {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.lost
}

// nodeExists gives up when ctx ends. The client library waits for its server for as long as that takes.
func nodeExists(ctx context.Context, conn *zk.Conn, path string) (bool, error) {
	answers := make(chan answer, 1)
	go func() {
		there, _, err := conn.Exists(path)
		answers <- answer{there, err}
	}()
	select {
	case <-ctx.Done():
		return false, ctx.Err()
	case a := <-answers:
		return a.yes, a.err
	}
}
