package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// redlock is a lock on several servers that know nothing of each other. Who has a majority of them has the lock.
type redlock struct {
	*client
	servers []*client
	acquire func(c *client, ctx context.Context, token string) (bool, error)
}

func newRedlock(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	return redlockOf(m, lacks, (*client).setString)
}

// redlockOf makes such a lock out of a way to take one server.
func redlockOf(
	m *picklock.Machine, lacks Lacks, acquire func(c *client, ctx context.Context, token string) (bool, error),
) picklock.Mutex {
	l := &redlock{client: &client{key: m.Key(), lease: m.Lease(), running: running(m), lacks: lacks}, acquire: acquire}
	for _, server := range m.Redises(func(o *redis.Options) { o.ContextTimeoutEnabled = true }) {
		c := *l.client
		c.redis = server
		l.servers = append(l.servers, &c)
	}
	return picklock.Mutex{
		Lock: l.lock, TryLock: l.tryLock, Unlock: l.unlock,
		Until: func() time.Time { return l.until },
	}
}

// lock goes on while servers fail: the others may be enough next time.
func (l *redlock) lock(ctx context.Context) error {
	for {
		if won, _ := l.tryLock(ctx); won {
			return nil
		}
		if err := sleep(ctx, shortPause+randomPause()); err != nil {
			return err
		}
	}
}

// randomPause keeps those who have some servers each from meeting again and again.
func randomPause() time.Duration {
	var b [1]byte
	_, _ = rand.Read(b[:])
	return time.Duration(b[0]) * time.Millisecond
}

func (l *redlock) tryLock(ctx context.Context) (bool, error) {
	token, start := rand.Text(), time.Now()
	answers := l.ask(ctx, func(ctx context.Context, c *client) (bool, error) { return l.acquire(c, ctx, token) })
	if l.lacks(startBeforeRequest) {
		start = time.Now()
	}
	l.token, l.until = token, start.Add(safely(l.lease))
	if l.majority(answers) && time.Now().Before(l.until) {
		return true, nil
	}
	var errs []error
	for i, a := range answers {
		if a.yes || a.err != nil {
			l.servers[i].undo(token, l.servers[i].deleteString)
		}
		errs = append(errs, a.err)
	}
	return false, errors.Join(errs...)
}

// unlock asks all servers, also those that did not answer before: they may have the record.
func (l *redlock) unlock(ctx context.Context) error {
	answers := l.ask(ctx, func(ctx context.Context, c *client) (bool, error) {
		if l.lacks(releaseEverywhere) && c == l.servers[0] {
			return true, nil
		}
		_, err := c.deleteString(ctx, l.token)
		return err == nil, err
	})
	if l.majority(answers) {
		return nil
	}
	return errors.New("too few servers answered: the lock may be there for the rest of its lease")
}

type answer struct {
	yes bool
	err error
}

// ask asks all servers at once. Each has a small part of the lease to answer.
func (l *redlock) ask(ctx context.Context, f func(context.Context, *client) (bool, error)) []answer {
	ctx, cancel := context.WithTimeout(ctx, l.lease/10)
	defer cancel()
	answers := make([]answer, len(l.servers))
	var all sync.WaitGroup
	for i, c := range l.servers {
		all.Go(func() { answers[i].yes, answers[i].err = f(ctx, c) })
	}
	all.Wait()
	return answers
}

// majority reports whether more than half of the servers said yes.
func (l *redlock) majority(answers []answer) bool {
	yes, of := 0, len(l.servers)
	if l.lacks(moreThanHalf) {
		yes++
	}
	for _, a := range answers {
		if a.yes {
			yes++
		}
		if a.err != nil && l.lacks(majorityOfServers) {
			of--
		}
	}
	return yes > of/2
}
