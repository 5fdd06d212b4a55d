package forms

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// client is what a lock on one Redis server works with, and its present hold.
type client struct {
	redis   *redis.Client
	key     string
	lease   time.Duration
	running context.Context // ends with the program
	lacks   Lacks

	called time.Time // when the present call began
	token  string    // names the hold on the server
	until  time.Time // when the hold ends by itself
}

func newClient(m *picklock.Machine, lacks Lacks) *client {
	return &client{
		redis: m.Redis(func(o *redis.Options) { o.ContextTimeoutEnabled = true }),
		key:   m.Key(), lease: m.Lease(), running: running(m), lacks: lacks,
	}
}

// running returns a context that ends with the program on m.
func running(m *picklock.Machine) context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	m.Cleanup(cancel)
	return ctx
}

// safely is how much of a lease its holder relies on: its clock may be slower than the server's.
func safely(lease time.Duration) time.Duration { return lease - lease/50 }

// An acquisition makes the record of a token, unless there is one. A removal deletes it, and reports whether it did.
type (
	acquisition func(ctx context.Context, token string) (bool, error)
	removal     func(ctx context.Context, token string) (bool, error)
)

// try makes one attempt. What may have come of an attempt that failed is removed in the background.
func (c *client) try(ctx context.Context, acquire acquisition, remove removal) (bool, error) {
	token, start := rand.Text(), time.Now()
	if c.lacks(tokenForEachTry) && c.token != "" {
		token = c.token
	}
	if c.lacks(startOfTry) {
		start = c.called
	}
	won, err := acquire(ctx, token)
	if c.lacks(startBeforeRequest) {
		start = time.Now()
	}
	if c.lacks(errorsAreNoSuccess) && err != nil {
		won, err = true, nil
	}
	c.token, c.until = token, start.Add(safely(c.lease))
	late := !time.Now().Before(c.until)
	if err != nil || won && late {
		c.undo(token, remove)
	}
	return won && !late && err == nil, err
}

// undo removes in the background what a request may have left, or may leave yet if it is still on its way. After a
// lease it has ended by itself.
func (c *client) undo(token string, remove removal) {
	if c.lacks(cleanUp) {
		return
	}
	go func() {
		end := time.Now().Add(c.lease)
		for pause := undoPause; time.Now().Before(end); pause *= 2 {
			ctx, cancel := context.WithTimeout(c.running, time.Second)
			removed, _ := remove(ctx, token)
			cancel()
			if removed || sleep(c.running, pause) != nil {
				return
			}
		}
	}()
}

// release gives the hold back. If that fails it goes on in the background.
func (c *client) release(ctx context.Context, remove removal) error {
	_, err := remove(ctx, c.token)
	if err != nil {
		c.undo(c.token, remove)
	}
	return err
}

// mutex is a lock that asks again and again.
func (c *client) mutex(acquire acquisition, remove removal) picklock.Mutex {
	try := func(ctx context.Context) (bool, error) { return c.try(ctx, acquire, remove) }
	return picklock.Mutex{
		Lock:    func(ctx context.Context) error { return poll(ctx, try) },
		TryLock: try,
		Unlock:  func(ctx context.Context) error { return c.release(ctx, remove) },
		Until:   func() time.Time { return c.until },
	}
}

const (
	shortPause = 50 * time.Millisecond // of who waits for the lock
	undoPause  = 70 * time.Millisecond // of who cleans up, until it has worked
)

// An attempt reports whether it won the lock.
type attempt func(context.Context) (bool, error)

// poll tries until it wins or fails.
func poll(ctx context.Context, try attempt) error {
	for {
		if won, err := try(ctx); won || err != nil {
			return err
		}
		if err := sleep(ctx, shortPause); err != nil {
			return err
		}
	}
}

// sleep returns the error of ctx if that ends first.
func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}

// run runs a script that answers 1 for yes.
func (c *client) run(ctx context.Context, script *redis.Script, args ...any) (bool, error) {
	n, err := script.Run(ctx, c.redis, []string{c.key}, args...).Int()
	return n > 0, err
}
