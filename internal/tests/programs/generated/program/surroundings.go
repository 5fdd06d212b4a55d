package program

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"
)

// Nothing in this file decides who works, and its errors are ignored.

// send makes a request, and with "asyncnotes" does not wait for it.
func (a *process) send(ctx context.Context, request func(context.Context)) {
	if a.Has("asyncnotes") {
		go request(context.WithoutCancel(ctx))
	} else {
		request(ctx)
	}
}

// note writes a key, or a node that is ephemeral if there is a TTL.
func (a *process) note(ctx context.Context, key, value string, ttl time.Duration) {
	a.send(ctx, func(ctx context.Context) {
		switch {
		case a.OnRedis():
			a.side.Set(ctx, key, value, ttl)
		case ttl > 0:
			_ = a.writeNode(key, value, zk.FlagEphemeral)
		default:
			_ = a.writeNode(key, value, 0)
		}
	})
}

func (a *process) forget(ctx context.Context, key string) {
	a.send(context.WithoutCancel(ctx), func(ctx context.Context) {
		if a.OnRedis() {
			a.side.Del(ctx, key)
		} else {
			_ = a.session.Delete("/"+key, -1)
		}
	})
}

func (a *process) tally(ctx context.Context, what string) {
	if !a.Has("metrics") {
		return
	}
	if key := "stats:" + time.Now().UTC().Format(time.DateOnly) + ":" + what; a.OnRedis() {
		a.send(ctx, func(ctx context.Context) { a.side.Incr(ctx, key) })
	} else {
		a.note(ctx, key, "1", 0)
	}
}

func (a *process) log(ctx context.Context, line string) {
	if !a.Has("log") {
		return
	}
	a.send(ctx, func(ctx context.Context) {
		if a.OnZooKeeper() {
			_, _ = a.session.Create("/log-", []byte(line), zk.FlagSequence, anyone())
			return
		}
		_, _ = a.side.Pipelined(ctx, func(batch redis.Pipeliner) error {
			batch.LPush(ctx, "log", a.m.Name()+" "+line)
			return batch.LTrim(ctx, "log", 0, 9).Err()
		})
	})
}

func (a *process) heartbeat() {
	for ok := true; ok; ok = sleep(a.life, a.lease/2) {
		a.note(a.life, "worker:"+a.m.Name(), "up", a.lease)
	}
}

func (a *process) afterConnect() {
	if a.Has("configget") {
		a.side.ConfigGet(a.life, "cluster-require-full-coverage")
	}
}

// beforeLock is false beyond a rate limit that no run reaches.
func (a *process) beforeLock(ctx context.Context) bool {
	a.tally(ctx, "calls")
	if a.Has("cache") && errors.Is(a.side.Get(ctx, "cache:rates").Err(), redis.Nil) {
		a.side.Set(ctx, "cache:rates", "1.08", a.lease)
	}
	if !a.Has("ratelimit") {
		return true
	}
	n := a.side.Incr(ctx, "rate:billing").Val()
	if n == 1 {
		a.side.Expire(ctx, "rate:billing", time.Minute)
	}
	return n < 1e6
}

func (a *process) refused(ctx context.Context) {
	a.tally(ctx, "skipped")
	if a.Has("alert") { // at most one message in a lease
		a.side.SetNX(ctx, "alerted:busy", a.m.Name(), a.lease)
	}
}

func (a *process) afterAcquire(ctx context.Context, l *lock) {
	a.log(ctx, "begins")
	if a.Has("info") {
		a.note(ctx, l.key+":holder", a.m.Name(), a.lease)
	}
	if a.Has("status") {
		a.note(ctx, "status:billing", "running", 0)
	}
}

func (a *process) progress(ctx context.Context, n int) {
	if a.Has("status") {
		a.note(ctx, "progress:billing", strconv.Itoa(n), a.lease)
	}
}

func (a *process) beforeRelease(ctx context.Context, l *lock) {
	if a.Has("inner") {
		a.report(ctx)
	}
	if a.Has("status") {
		a.note(ctx, "status:billing", "idle", 0)
	}
	if a.Has("info") {
		a.forget(ctx, l.key+":holder")
	}
}

// report writes under a short lock of its own, which has no bug.
func (a *process) report(ctx context.Context) {
	l := a.newLock("lock:report", a.lease)
	l.Point = a.twin
	if ok, _ := l.acquire(ctx, 0); ok {
		a.note(ctx, "report", "written", 0)
		_ = l.release(context.WithoutCancel(ctx))
	}
}

func (a *process) afterRelease(ctx context.Context) {
	a.tally(ctx, "done")
	a.log(ctx, "ends")
	if a.Has("lastrun") {
		a.note(ctx, "lastrun:billing", time.Now().UTC().Format(time.RFC3339), 24*time.Hour)
	}
}
