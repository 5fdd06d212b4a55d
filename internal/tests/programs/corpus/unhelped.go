package corpus

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// contextRenewal is the string lock with a goroutine that renews it. Its variants are:
//
//	inherits     the goroutine ends with the context of Lock
//	tells        the same, but the holder gets its loss signal then, which is correct
//	renews-once  see renewer; the context has no part in this bug
var contextRenewal = &design{name: "context-renewal", lock: func(bug string) picklock.Lock {
	return picklock.Lock{Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		key := newStringLock(m, "")
		var lost <-chan struct{}
		var stop context.CancelFunc
		try := func(ctx context.Context) (bool, error) {
			won, err := key.tryLock(ctx)
			if !won {
				return false, err
			}
			if bug != "inherits" && bug != "tells" {
				ctx = processContext(m)
			}
			hold := &renewer{bugs: []string{bug}, key: key, token: key.token, until: key.until, lost: make(chan struct{})}
			ctx, stop = context.WithCancel(ctx)
			if lost = hold.lost; bug == "tells" {
				lost = ctx.Done()
			}
			go hold.run(ctx)
			return true, nil
		}
		return picklock.Mutex{
			Lock: polling(try), TryLock: try, Lost: func() <-chan struct{} { return lost },
			Unlock: func(ctx context.Context) error {
				stop()
				return key.unlock(ctx)
			},
		}, nil
	}}
}}

// readingJob reads a key between the grant and the work, and waits for that reply for longer than its lease. With
// the bug "starts late" it works whenever the reply comes, and with "waits too long" if the lease is not over by then.
var readingJob = &design{name: "job-reading", function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: jobLease, Longest: jobLease / 2}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		b := &billing{m: m, bug: bug, key: jobKey, db: m.Redis(func(o *redis.Options) { o.ReadTimeout = 3 * jobLease })}
		return b.readFirst, nil
	}
	return job.Entry(name)
}}

func (b *billing) readFirst(ctx context.Context) error {
	owner, asked := rand.Text(), time.Now()
	mine, err := b.take(ctx, owner)
	if !mine {
		return err
	}
	defer b.release(ctx, owner)
	err = b.db.Exists(ctx, "suspended").Err()
	limit := map[string]time.Duration{"": jobLease * 2 / 5, "waits too long": jobLease}
	if err != nil || b.bug != "starts late" && time.Since(asked) > limit[b.bug] {
		return err
	}
	return b.m.Work(ctx)
}

// votingJob needs two of three servers, and tries for up to two leases.
var votingJob = &design{name: "job-voting", servers: 3, function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: jobLease, Longest: jobLease / 2, Servers: 3}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		var servers voters
		for _, db := range m.Redises(func(o *redis.Options) { o.ReadTimeout = jobLease / 20 }) {
			servers = append(servers, &billing{m: m, bug: bug, key: jobKey, db: db})
		}
		return servers.vote, nil
	}
	return job.Entry(name)
}}

type voters []*billing

func (servers voters) vote(ctx context.Context) error {
	m, owner, votes := servers[0].m, rand.Text(), map[*billing]bool{}
	giveBack := func() {
		for _, server := range servers {
			server.release(ctx, owner)
		}
		clear(votes)
	}
	defer giveBack()
	for range 40 {
		asked := time.Now()
		for _, server := range servers {
			won, _ := server.take(ctx, owner) // an error is no vote
			if won {
				votes[server] = true
			}
		}
		if len(votes) > len(servers)/2 && time.Since(asked) < jobLease*2/5 {
			return m.Work(ctx)
		}
		if servers[0].bug != "keeps its votes" {
			giveBack()
		}
		if !sleepUnlessDone(ctx, jobLease/25+time.Duration(rand.Text()[0])*jobLease/5000) {
			break
		}
	}
	return ctx.Err()
}
