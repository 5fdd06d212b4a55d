package forms

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// The safeguards of locks with queries, requests and downgrades.
const (
	lockedOnServer  = "IsLocked asks the server"
	heldOnServer    = "IsHeld asks the server"
	heldByToken     = "IsHeld compares the token"
	queryErrors     = "a query reports its error"
	queryOfOthers   = "a query about another's hold is no error"
	queryExpiry     = "a query overlooks expired holds"
	leaseOfCall     = "the lease of the call is used"
	longerLease     = "a re-entry never shortens the lease"
	tokenForEachKey = "each key has a token of its own"
	mutexForEachKey = "each key has a local mutex of its own"
	allPermitsFree  = "all permits of a call must be free"
	allPermitsBack  = "all permits of a call are returned"
	readKeepsWrite  = "the release of a read leaves the write"
	writeKeepsRead  = "the release of a write leaves the read"
	writersPlace    = "a writer that reads keeps its place in the queue"
	ownContext      = "the release has a context of its own"
)

// liveHolds starts a script on a sorted set of holds, MODE:PERMITS:TOKEN by when they expire on the server's clock.
const liveHolds = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local holds = redis.call('ZRANGEBYSCORE', KEYS[1], '(' .. now, '+inf')
`

var (
	// addHold takes the hold, its lease, the permits, the caller's own write, and how many permits must be free.
	addHold = redis.NewScript(liveHolds + `
local taken = 0
for _, hold in ipairs(holds) do
	if hold ~= ARGV[1] and hold ~= ARGV[4] and (hold:sub(1, 1) == 'w' or ARGV[1]:sub(1, 1) == 'w') then
		taken = taken + hold:match(':(%d+):')
	end
end
if taken + ARGV[5] > tonumber(ARGV[3]) then
	return 0
end
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])
return 1`)

	// refreshHold takes the hold, a lease, and whether that may shorten it.
	refreshHold = redis.NewScript(liveHolds + `
local expiry = tonumber(redis.call('ZSCORE', KEYS[1], ARGV[1]) or 0)
if expiry <= now then
	return 0
elseif ARGV[3] == '1' or now + ARGV[2] > expiry then
	redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])
end
return 1`)

	listHolds = redis.NewScript(liveHolds + `return holds`)
)

// table is a lock on Redis for any key, lease, mode and number of permits. It belongs to one thread.
type table struct {
	*client

	permits int
	holds   map[tableKey]*tableHold
	stripes *[64]sync.Mutex
	latest  string // the member of the latest hold of any key
}

type tableKey struct{ key, mode string }

// tableHold is the hold of one key in one mode. Its levels are counted here.
type tableHold struct {
	*client

	member string
	levels int
}

func newTable(m *picklock.Machine, lacks Lacks) *table {
	return &table{
		client: newClient(m, lacks), permits: m.Permits(), holds: map[tableKey]*tableHold{},
		stripes: picklock.PerProcess(m, "stripes", func() *[64]sync.Mutex { return new([64]sync.Mutex) }),
	}
}

// newRequests makes a lock whose calls state their key, lease or permits.
func newRequests(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	return picklock.Mutex{With: newTable(m, lacks).writer}
}

// newDowngrading makes a read-write lock whose writer may read too.
func newDowngrading(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	t, r := newTable(m, lacks), picklock.Request{Key: m.Key(), Lease: m.Lease(), Permits: 1}
	mutex, reader := t.writer(r), t.side(r, "r")
	mutex.RLock, mutex.TryRLock, mutex.RUnlock, mutex.RUntil = reader.Lock, reader.TryLock, reader.Unlock, reader.Until
	return mutex
}

func (t *table) hold(key, mode string) *tableHold {
	if t.holds[tableKey{key, mode}] == nil {
		t.holds[tableKey{key, mode}] = &tableHold{client: t.client}
	}
	return t.holds[tableKey{key, mode}]
}

func (t *table) side(r picklock.Request, mode string) picklock.Mutex {
	h := t.hold(r.Key, mode)
	try := func(ctx context.Context) (bool, error) {
		if h.levels > 0 {
			return t.enterAgain(ctx, h, r.Lease)
		}
		if t.lacks(mutexForEachKey) && !t.stripe(r.Key).TryLock() {
			return false, nil
		}
		won, err := t.enter(ctx, r, mode)
		if t.lacks(mutexForEachKey) && !won {
			t.stripe(r.Key).Unlock()
		}
		return won, err
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error { return poll(ctx, try) }, TryLock: try,
		Unlock: func(ctx context.Context) error { return t.leave(ctx, r.Key, mode) },
		Until:  func() time.Time { return h.until },
	}
}

func (t *table) stripe(key string) *sync.Mutex {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(key))
	return &t.stripes[hash.Sum32()%uint32(len(t.stripes))]
}

func (t *table) enter(ctx context.Context, r picklock.Request, mode string) (bool, error) {
	h, c, free := t.hold(r.Key, mode), *t.client, r.Permits
	c.key, c.lease = r.Key, r.Lease
	lease, prefix, ownWrite := r.Lease, fmt.Sprintf("%s:%d:", mode, r.Permits), ""
	if t.lacks(leaseOfCall) {
		lease = t.lease
	}
	if t.lacks(allPermitsFree) {
		free = 1
	}
	if write := t.hold(r.Key, "w"); mode == "r" && write.levels > 0 {
		ownWrite = write.member
	}
	won, err := c.try(ctx, func(ctx context.Context, token string) (bool, error) {
		return c.run(ctx, addHold, prefix+token, lease.Milliseconds(), t.permits, ownWrite, free)
	}, func(ctx context.Context, token string) (bool, error) { return c.removeMember(ctx, prefix+token) })
	if won {
		*h, t.latest = tableHold{&c, prefix + c.token, 1}, prefix+c.token
	}
	return won, err
}

func (c *client) removeMember(ctx context.Context, member string) (bool, error) {
	n, err := c.redis.ZRem(ctx, c.key, member).Result()
	return n > 0, err
}

func (t *table) enterAgain(ctx context.Context, h *tableHold, lease time.Duration) (bool, error) {
	until := time.Now().Add(safely(lease))
	if !time.Now().Before(h.until) {
		return false, errOver
	}
	if there, err := h.run(ctx, refreshHold, h.member, lease.Milliseconds(), t.lacks(longerLease)); !there {
		return false, cmp.Or(err, errOver)
	}
	if h.levels++; until.After(h.until) {
		h.until = until
	}
	return true, nil
}

func (t *table) leave(ctx context.Context, key, mode string) error {
	h := t.hold(key, mode)
	if h.levels--; h.levels > 0 {
		return nil
	}
	if h.levels == 0 && t.lacks(mutexForEachKey) {
		defer t.stripe(key).Unlock()
	}
	c, member := h.client, h.member
	switch h.levels = 0; {
	case t.lacks(tokenForEachKey):
		member = t.latest
	case mode == "r" && t.lacks(readKeepsWrite):
		c.redis.ZRem(ctx, key, t.hold(key, "w").member)
	case mode == "w" && t.lacks(writeKeepsRead):
		return c.redis.Del(ctx, key).Err()
	case permitsOf(member) > 1 && t.lacks(allPermitsBack):
		c.redis.ZAdd(ctx, key, redis.Z{Score: math.Inf(1), Member: "w:1:" + c.token})
	}
	return c.release(ctx, func(ctx context.Context, _ string) (bool, error) { return c.removeMember(ctx, member) })
}

func permitsOf(member string) int {
	n, _ := strconv.Atoi(strings.Split(member+":", ":")[1])
	return n
}

// writer is the Mutex of a request, with the queries about its key.
func (t *table) writer(r picklock.Request) picklock.Mutex {
	mutex, write, read := t.side(r, "w"), t.hold(r.Key, "w"), t.hold(r.Key, "r")
	query := func(local string, answer func(holds []string) bool) func(context.Context) (bool, error) {
		return func(ctx context.Context) (bool, error) {
			if t.lacks(local) {
				return write.levels+read.levels > 0, nil
			}
			holds, err := listHolds.Run(ctx, t.redis, []string{r.Key}).StringSlice()
			if t.lacks(queryExpiry) {
				holds, err = t.redis.ZRange(ctx, r.Key, 0, -1).Result()
			}
			if t.lacks(queryOfOthers) && len(holds) > 0 && write.levels+read.levels == 0 {
				return false, errors.New("not the holder")
			}
			if t.lacks(queryErrors) {
				err = nil
			}
			return answer(holds), err
		}
	}
	mutex.IsLocked = query(lockedOnServer, func(holds []string) bool {
		taken := 0
		for _, member := range holds {
			taken += permitsOf(member)
		}
		return taken >= t.permits
	})
	mutex.IsHeld = query(heldOnServer, func(holds []string) bool {
		return slices.ContainsFunc(holds, func(member string) bool {
			return t.lacks(heldByToken) || write.levels > 0 && member == write.member || read.levels > 0 && member == read.member
		})
	})
	return mutex
}
