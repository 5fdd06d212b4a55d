package defects

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// plain is a key with a token and a TTL. Its bugs:
//
//	owner    Unlock deletes the key without checking the token
//	cleanup  so does the cleanup of a failed acquire
//	split    SETNX and the TTL are two requests
//	late     the lease is counted from the reply
//	clock    the expiry is an instant of the client's clock (a design assumption)
type plain struct {
	bugs
	client     *redis.Client
	key, token string
	lease      time.Duration
	until      time.Time
}

func newPlain(on ...string) picklock.Lock {
	return picklock.Lock{Lease: time.Second, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &plain{bugs: on, client: m.Redis(), key: m.Key(), lease: m.Lease()}
		return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Until: func() time.Time { return l.until }}, nil
	}}
}

func (l *plain) lock(ctx context.Context) error {
	for {
		token, start := rand.Text(), time.Now()
		won, err := l.take(ctx, token, start)
		if err != nil {
			l.undo(context.WithoutCancel(ctx), token)
			return err
		}
		if won {
			if l.has("late") {
				start = time.Now()
			}
			l.token, l.until = token, start.Add(safely(l.lease))
			return nil
		}
		if !sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

func (l *plain) take(ctx context.Context, token string, start time.Time) (bool, error) {
	unit, command, expiry := "PX", "PEXPIRE", l.lease.Milliseconds()
	if l.has("clock") {
		unit, command, expiry = "PXAT", "PEXPIREAT", start.Add(l.lease).UnixMilli()
	}
	if !l.has("split") {
		err := l.client.Do(ctx, "SET", l.key, token, "NX", unit, expiry).Err()
		if errors.Is(err, redis.Nil) {
			return false, nil
		}
		return err == nil, err
	}
	if won, err := l.client.SetNX(ctx, l.key, token, 0).Result(); !won {
		return false, err
	}
	err := l.client.Do(ctx, command, l.key, expiry).Err()
	return err == nil, err
}

func (l *plain) undo(ctx context.Context, token string) {
	if l.has("cleanup") {
		l.client.Del(ctx, l.key)
		return
	}
	l.client.Eval(ctx, deleteOwn, []string{l.key}, token)
}

func (l *plain) unlock(ctx context.Context) error {
	if l.has("owner") {
		return l.client.Del(ctx, l.key).Err()
	}
	return l.client.Eval(ctx, deleteOwn, []string{l.key}, l.token).Err()
}
