package program

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
)

// The arguments of every script are the token, the lease in milliseconds, the permits and the client's time.
const (
	luaAcquire = `if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`
	setnxAcquire = `if redis.call('SETNX', KEYS[1], ARGV[1]) == 0 then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
	tokenAcquire = `if not redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
return redis.call('INCR', KEYS[1] .. ':fence')`
	hashAcquire = `if redis.call('HSETNX', KEYS[1], 'owner', ARGV[1]) == 0 then return 0 end
return redis.call('PEXPIRE', KEYS[1], ARGV[2])`

	serverTime = `local t = redis.call('TIME') local now = t[1] * 1000 + math.floor(t[2] / 1000) `
	clientTime = `local now = tonumber(ARGV[4]) `
	dropOld    = `redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now) `
	refuseFull = `if redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[3]) then return 0 end `
	addMember  = `redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1]) `
	setTTL     = `redis.call('PEXPIRE', KEYS[1], ARGV[2]) `
	succeed    = `return 1`
)

const advancePeriod = `if tonumber(redis.call('GET', KEYS[1]) or 0) >= tonumber(ARGV[1]) then return 0 end
redis.call('SET', KEYS[1], ARGV[1]) return 1`

// ignoreNil takes a missing key for no error.
func ignoreNil(err error) error {
	if errors.Is(err, redis.Nil) {
		return nil
	}
	return err
}

// onMajority sends a request to all servers, and reports whether most of them said yes. It returns an error if those
// that did not answer could have made a majority.
func (l *lock) onMajority(ctx context.Context, send func(context.Context, *redis.Client) (bool, error)) (bool, error) {
	if len(l.servers) == 1 {
		return send(ctx, l.servers[0])
	}
	ctx, cancel := context.WithTimeout(ctx, l.lease/4)
	defer cancel()
	answers, errs := make([]bool, len(l.servers)), make([]error, len(l.servers))
	var all sync.WaitGroup
	for i, db := range l.servers {
		all.Go(func() { answers[i], errs[i] = send(ctx, db) })
	}
	all.Wait()
	yes, failed, needed := 0, 0, len(l.servers)/2+1
	for i := range answers {
		if errs[i] != nil {
			failed++
		} else if answers[i] {
			yes++
		}
	}
	if l.Has("bug-minority") {
		needed = 1
	}
	if yes < needed && yes+failed >= needed {
		return false, fmt.Errorf("no majority: %w", errors.Join(errs...))
	}
	return yes >= needed, nil
}

func (l *lock) script(ctx context.Context, db *redis.Client, text string) (bool, error) {
	args := []any{l.token, l.lease.Milliseconds()}
	if l.InSortedSet() {
		args = append(args, l.permits)
	}
	if l.Has("bug-clientclock") {
		args = append(args, time.Now().UnixMilli())
	}
	n, err := redis.NewScript(text).Run(ctx, db, []string{l.key}, args...).Int()
	return n > 0, err
}

// asOwner runs a script only for the owner.
func (l *lock) asOwner(ctx context.Context, db *redis.Client, text string) (bool, error) {
	test := `redis.call('GET', KEYS[1]) == ARGV[1]`
	if l.Has("hash") {
		test = `redis.call('HGET', KEYS[1], 'owner') == ARGV[1]`
	} else if l.InSortedSet() {
		test = `redis.call('ZSCORE', KEYS[1], ARGV[1])`
	}
	return l.script(ctx, db, `if `+test+` then `+text+` return 1 end return 0`)
}

// now begins a script that needs the time.
func (l *lock) now() string {
	if l.Has("bug-clientclock") {
		return clientTime
	}
	return serverTime
}

// take tries to acquire on one server.
func (l *lock) take(ctx context.Context, db *redis.Client) (bool, error) {
	if l.Has("periodvalue") && RoleOf(l.key).Use == Lock {
		return l.advance(ctx, db)
	} else if l.Has("peek") || l.Has("bug-getset") && !l.InSortedSet() {
		if n, err := db.Exists(ctx, l.key).Result(); n > 0 || err != nil {
			return false, err
		}
	}
	switch {
	case l.InSortedSet():
		return l.takePermit(ctx, db)
	case l.Has("bug-getset"):
		err := l.overwrite(ctx, db)
		return err == nil, err
	case l.Has("bug-setnxexpire", "bug-nottl"):
		return l.takeWithoutTTL(ctx, db)
	case l.Has("bug-refusedexpire"):
		return l.script(ctx, db, `local n = redis.call('SETNX', KEYS[1], ARGV[1]) `+setTTL+`return n`)
	case l.Has("baton"):
		return l.takeOver(ctx, db)
	case l.Has("lua"):
		return l.script(ctx, db, luaAcquire)
	case l.Has("luasetnx"):
		return l.script(ctx, db, setnxAcquire)
	case l.Has("token"):
		return l.script(ctx, db, tokenAcquire)
	case l.Has("hash"):
		return l.script(ctx, db, hashAcquire)
	case l.Has("watchacquire"):
		return l.swap(ctx, db, "", func(tx redis.Pipeliner) { tx.Set(ctx, l.key, l.token, l.lease) })
	case l.Has("pipeline"):
		batch := db.Pipeline()
		set := batch.SetNX(ctx, l.key, l.token, l.lease)
		batch.Incr(ctx, "stats:attempts")
		if _, err := batch.Exec(ctx); !set.Val() {
			return false, ignoreNil(err)
		}
		return true, nil
	}
	return db.SetNX(ctx, l.key, l.token, l.lease).Result()
}

// advance claims the present period, unless the key has reached it.
func (l *lock) advance(ctx context.Context, db *redis.Client) (bool, error) {
	now := time.Now().Truncate(period).Unix()
	if !l.Has("bug-getset") {
		return db.Eval(ctx, advancePeriod, []string{l.key}, now).Bool()
	} else if last, err := db.Get(ctx, l.key).Int64(); ignoreNil(err) != nil || last >= now {
		return false, ignoreNil(err)
	}
	err := db.Set(ctx, l.key, now, 0).Err()
	return err == nil, err
}

func (l *lock) takePermit(ctx context.Context, db *redis.Client) (bool, error) {
	switch {
	case l.Has("bug-nottl"):
		return l.script(ctx, db, l.now()+refuseFull+addMember+succeed)
	case l.Has("bug-getset"):
		if ok, err := l.script(ctx, db, l.now()+dropOld+refuseFull+succeed); !ok {
			return false, err
		}
		return l.script(ctx, db, l.now()+addMember+setTTL+succeed)
	}
	return l.script(ctx, db, l.now()+dropOld+refuseFull+addMember+setTTL+succeed)
}

func (l *lock) overwrite(ctx context.Context, db *redis.Client) error {
	if !l.Has("hash") {
		return db.Set(ctx, l.key, l.token, l.lease).Err()
	}
	_, err := db.TxPipelined(ctx, func(tx redis.Pipeliner) error {
		tx.HSet(ctx, l.key, "owner", l.token)
		return tx.PExpire(ctx, l.key, l.lease).Err()
	})
	return err
}

func (l *lock) takeWithoutTTL(ctx context.Context, db *redis.Client) (ok bool, err error) {
	if l.Has("hash") {
		ok, err = db.HSetNX(ctx, l.key, "owner", l.token).Result()
	} else {
		ok, err = db.SetNX(ctx, l.key, l.token, 0).Result()
	}
	if ok && l.Has("bug-setnxexpire") {
		return db.PExpire(ctx, l.key, l.lease).Result()
	}
	return ok, err
}

// swap makes a change with WATCH and MULTI, if the key has the wanted value. It looks again after a conflict,
// which can be with the holder's own last renewal.
func (l *lock) swap(ctx context.Context, db *redis.Client, want string, change func(redis.Pipeliner)) (bool, error) {
	swapped := false
	err := db.Watch(ctx, func(tx *redis.Tx) error {
		if value, err := tx.Get(ctx, l.key).Result(); ignoreNil(err) != nil || value != want {
			return ignoreNil(err)
		}
		_, err := tx.TxPipelined(ctx, func(tx redis.Pipeliner) error { change(tx); return nil })
		swapped = err == nil
		return err
	}, l.key)
	if errors.Is(err, redis.TxFailedErr) {
		return l.swap(ctx, db, want, change)
	}
	return swapped, err
}

// prolong renews on one server.
func (l *lock) prolong(ctx context.Context, db *redis.Client) (bool, error) {
	text := setTTL
	if l.InSortedSet() {
		text = l.now() + addMember + setTTL
	}
	switch {
	case !l.Has("bug-renewforeign"):
		return l.asOwner(ctx, db, text)
	case l.InSortedSet():
		return l.script(ctx, db, text+succeed)
	}
	return db.PExpire(ctx, l.key, l.lease).Result()
}

// free releases on one server.
func (l *lock) free(ctx context.Context, db *redis.Client) (bool, error) {
	deleted := func(cmd *redis.IntCmd) (bool, error) { return cmd.Val() > 0, cmd.Err() }
	switch {
	case l.Has("bug-plaindel"):
		return deleted(db.Del(ctx, l.key))
	case l.Has("bug-encodedtoken"):
		encoded := &lock{Point: l.Point, key: l.key, token: fmt.Sprintf("%q", l.token)}
		return encoded.asOwner(ctx, db, `redis.call('DEL', KEYS[1])`)
	case l.Has("bug-getdel"):
		if owner, err := l.owner(ctx, db); owner != l.token {
			return false, ignoreNil(err)
		}
		return deleted(db.Del(ctx, l.key))
	case l.Has("baton"):
		return l.batonScript(ctx, db, batonRelease)
	case l.Has("watchrelease"):
		return l.swap(ctx, db, l.token, func(tx redis.Pipeliner) { tx.Del(ctx, l.key) })
	case l.InSortedSet():
		return deleted(db.ZRem(ctx, l.key, l.token))
	}
	return l.asOwner(ctx, db, `redis.call('DEL', KEYS[1])`)
}

func (l *lock) owner(ctx context.Context, db *redis.Client) (string, error) {
	if l.Has("hash") {
		return db.HGet(ctx, l.key, "owner").Result()
	}
	return db.Get(ctx, l.key).Result()
}

// announce wakes the waiters after a release.
func (l *lock) announce(ctx context.Context) {
	switch db := l.servers[0]; {
	case l.Has("subscribe"):
		db.Publish(ctx, l.key+":free", "")
	case l.Has("blpop"):
		_, _ = db.TxPipelined(ctx, func(tx redis.Pipeliner) error {
			tx.Del(ctx, l.key+":signal")
			tx.LPush(ctx, l.key+":signal", 1)
			return tx.PExpire(ctx, l.key+":signal", time.Second).Err()
		})
	}
}
