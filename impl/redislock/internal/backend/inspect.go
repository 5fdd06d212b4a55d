package backend

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// inspectScript returns the value of the lock key, or "", and the number of waiters that still have their places. The
// third element is 1 if the ledger KEYS[4], where there is one, calls for a grace period. recoveryPrelude has the
// arguments, and reports the recovery wait of a free lock.
const inspectScript = recoveryPrelude + `
inspecting = true
local holder, waiters, graceIsDue = redis.call('GET', KEYS[1]), 0, false
for _, waiter in ipairs(redis.call('ZRANGE', KEYS[2], 0, -1)) do
  if tonumber(redis.call('HGET', KEYS[3], waiter) or 0) > now() then waiters = waiters + 1 end
end
if KEYS[4] then` + inspectLedger + `elseif not holder then
  recovering()
end
return reply({holder or '', waiters, graceIsDue and 1 or 0})
`

// Inspect reports who holds a name, how many wait, and for how long it is refused without a holder.
func (b *Backend) Inspect(ctx context.Context, name string) (impl.Status, error) {
	script, all := goredis.NewScript("the inspection script", inspectScript), Keys(b.lockKey(name))
	keys := all[:3]
	if b.ledger != "" {
		keys = append(keys, b.ledger)
	}
	reply, err := call(ctx, b, func(ctx context.Context) (any, error) {
		return script.Run(ctx, b.redis, keys, b.Prefix, b.servers.argument())
	}, nil)
	if err != nil {
		return impl.Status{}, b.explainRefusal(err)
	}
	reply, r := splitReport(reply)
	b.noteMissingInfo(r)
	fields, _ := reply.([]any)
	if len(fields) != 3 {
		return impl.Status{}, fmt.Errorf("unexpected reply to %s: %v", script.Name, reply)
	}
	value, _ := fields[0].(string)
	waiters, _ := fields[1].(int64)
	id, token, _ := strings.Cut(value, " ")
	status := impl.Status{Held: value != "", Waiters: int(waiters), Wait: r.blocked}
	_, status.Holder, _ = strings.Cut(id, "@")
	status.Token, _ = strconv.ParseInt(token, 10, 64) // 0 for a free lock
	if fields[2] == int64(1) {
		status.Wait = b.Grace
	}
	if r.cause == serverEvent {
		status.Wait, err = b.inspectEvent(ctx, r)
	}
	if err != nil {
		return impl.Status{}, err
	}
	return status, nil
}

// inspectEvent returns what is left of the recovery wait on a server without a record.
func (b *Backend) inspectEvent(ctx context.Context, r report) (time.Duration, error) {
	script := goredis.NewScript("the inspection of the recovery wait", inspectRecoveryScript)
	replaced, _ := b.servers.replacedBy(r.process())
	n, err := call(ctx, b, func(ctx context.Context) ([]int64, error) {
		return b.runRecovery(ctx, script, r, replaced)
	}, nil)
	if err != nil {
		return 0, err
	}
	return time.Duration(max(n[0], 0)) * time.Millisecond, nil
}
