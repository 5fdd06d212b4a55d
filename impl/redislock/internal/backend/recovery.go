package backend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// A server that has started, been promoted or evicted a key may have lost a lock key whose holder is still at work.
// That holder stops within a lease, so a free lock is not granted for one lease. This is the recovery wait.
//
// The acquire and release scripts read the server's state from INFO before they grant: its replication ID, which a
// start and a promotion change, and its number of evictions. They grant if the Locker lists that state as safe, or if
// the server is healthy: older than a lease, never promoted, and without an eviction. They report any state that is
// not listed. The Locker lists a healthy one at once, and any other when it has lasted for a lease.
//
// INFO does not say when a promotion or an eviction was. So the recovery script records when any Locker first saw it.
// That is a request of its own, because on a Cluster its key is not in the slot of the lock.

// noRecoveryWait replaces the last argument of the scripts.
const noRecoveryWait = "off"

// recoveryPrelude is part of the acquire and release scripts. Their last argument is "LEASE STATE STATE ... ".
//
// Each section of INFO costs as much as several commands, so only the necessary ones are read. A holder that still has
// its key need not care about evictions. A replica cannot grant, and its state says nothing about its primary, which
// has the same replication ID. The uptime counts whole seconds, so it can be one too high.
//
// A script that has a report returns {result, "STATE SERVER"}.
const recoveryPrelude = `
local state, server
local function recovering(hasKey)
  local safe = ARGV[#ARGV]
  if safe == 'off' then return false end
  if state then return server ~= '' end
  local function field(text, label)
    local _, last = string.find(type(text) == 'string' and text or '', label, 1, true)
    return last and string.match(text, '^%S+', last + 1)
  end
  local replication = redis.pcall('INFO', 'replication')
  local history = string.sub(field(replication, 'master_replid:') or '', 1, 12)
  if hasKey and string.find(safe, ' ' .. history .. ':', 1, true) then return false end
  local evicted = field(redis.pcall('INFO', 'stats'), 'evicted_keys:') or ''
  if string.find(safe, ' ' .. history .. ':' .. evicted .. ' ', 1, true) then return false end
  if field(replication, 'role:') == 'slave' then return false end
  local process = redis.pcall('INFO', 'server')
  local id, uptime = field(process, 'run_id:'), field(process, 'uptime_in_seconds:')
  local promotion = field(replication, 'second_repl_offset:')
  state, server = '', ''
  if history == '' or evicted == '' or not (id and uptime and promotion) then return false end
  state = history .. ':' .. evicted
  local old = (uptime - 1) * 1000 >= tonumber(string.match(safe, '^%d+'))
  if old and promotion == '-1' and evicted == '0' then return false end
  server = promotion == '-1' and id or id .. ' ' .. history
  return true
end
local function reply(result) return state and {result, state .. ' ' .. server} or result end
`

// report is what a script says about a state that is not listed as safe.
type report struct {
	state string // "REPLICATION-ID:EVICTIONS"; empty if INFO is forbidden or lacks a field
	// server is empty unless the state has prevented a grant. It changes with a start or a promotion. The replication ID
	// would also change with a harmless event, such as a backup.
	server string
}

func (r report) evictions() string {
	_, count, _ := strings.Cut(r.state, ":")
	return count
}

// recoveryScript returns {left, evicting, begun} for the server ARGV[1] with ARGV[2] evictions. left is how much of the
// lease ARGV[3] has not passed in that state, and begun is 1 if the state is new. evicting is 1 if the count has been
// rising for a lease, with no wait in between that a Locker saw end.
//
// KEYS[1] is a hash without a TTL, so that an old event costs no second wait. Each server has an entry "evictions seen
// first": when that count was first seen, and the same for the first count of the present series, or 0. The hash starts
// over after 1,000 servers. If it is lost, the wait only begins again.
const recoveryScript = `
local key, server, evicted, lease = KEYS[1], ARGV[1], ARGV[2], tonumber(ARGV[3])
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local entry = redis.call('HGET', key, server)
if not entry then
  local servers = tonumber(redis.call('HGET', key, 'servers') or 0) % 1000
  if servers == 0 then redis.call('DEL', key) end
  redis.call('HSET', key, 'servers', servers + 1)
end
local known, seen, first = string.match(entry or '', '^(%d+) (%d+) (%d+)$')
seen, first = tonumber(seen or 0), tonumber(first or 0)
local begun = known ~= evicted or seen > now
if begun then seen = now end
if begun and first == 0 and evicted ~= '0' then first = now end
local left = seen + lease - now
if left <= 0 then first = 0 end
local updated = string.format('%s %.0f %.0f', evicted, seen, first)
if updated ~= entry then redis.call('HSET', key, server, updated) end
return {left, (first > 0 and seen - first >= lease) and 1 or 0, begun and 1 or 0}
`

// maxSafeStates bounds the list that each request carries. A Cluster needs one for each shard.
const maxSafeStates = 256

// recovery is what a Locker knows about the states of its servers.
type recovery struct {
	mutex sync.Mutex // never held across a wait
	safe  []string   // the oldest first
	text  string     // the last argument of the scripts
}

func (r *recovery) argument() string {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return r.text
}

func (r *recovery) addSafe(state string, lease time.Duration) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.text == noRecoveryWait {
		return
	}
	history, _, _ := strings.Cut(state, ":")
	r.safe = slices.DeleteFunc(r.safe, func(old string) bool { return strings.HasPrefix(old, history) })
	r.safe = append(r.safe[max(len(r.safe)+1-maxSafeStates, 0):], state)
	r.text = goredis.Millis(lease) + " " + strings.Join(r.safe, " ") + " "
}

func (r *recovery) turnOff() (wasOn bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	wasOn = r.text != noRecoveryWait
	r.text = noRecoveryWait
	return wasOn
}

// takeReport splits the reply to the acquire or release script, and acts on a report that needs no wait.
func (b *Backend) takeReport(reply any) (result any, r report) {
	fields, _ := reply.([]any)
	if len(fields) != 2 {
		return reply, r
	}
	text, _ := fields[1].(string)
	r.state, r.server, _ = strings.Cut(text, " ")
	if r.state == "" {
		// Do not ask again, since Redis logs each refusal as a violation of the ACL.
		wasOn := b.recovery.turnOff()
		if wasOn {
			b.runtime.WarnAlways("redislock: Redis refuses INFO in scripts, so a restart, a failover or an eviction " +
				"can admit a second holder; allow INFO, or accept that with WithoutRecoveryWait")
		}
	} else if r.server == "" {
		b.recovery.addSafe(r.state, b.Lease)
	}
	return fields[0], r
}

// errAfterEviction names the setting, since a call that is shorter than a lease cannot tell whether evictions go on.
var errAfterEviction = fmt.Errorf("%w; the server has evicted keys, and each eviction starts that period again "+
	"unless maxmemory-policy is noeviction", ErrGracePeriod)

// evictionSeries is what one call has seen of a server's count of evictions.
type evictionSeries struct {
	count       string
	first, last time.Time // when a count was first seen: the earliest of the series, and the present one
}

// observe returns for how long the count has been rising, with less than a lease between two changes.
func (s *evictionSeries) observe(count string, now time.Time, lease time.Duration) time.Duration {
	if count != s.count {
		if s.count == "" || now.Sub(s.last) > lease {
			s.first = now
		}
		s.count, s.last = count, now
	}
	return s.last.Sub(s.first)
}

// recoveryRefusal returns nil if the recovery wait is over, and otherwise the reason and the time that is left.
func (c *claim) recoveryRefusal(ctx context.Context, r report) (time.Duration, error) {
	left, evicting, err := c.recoveryLeft(ctx, r)
	if err != nil || left <= 0 {
		return 0, err
	}
	// The server's series may consist of evictions that were months apart, and can itself be evicted. So a call that
	// can wait relies on what it sees.
	rising := c.evictions.observe(r.evictions(), c.runtime.Clock.Now(), c.Lease)
	switch {
	case rising >= c.Lease || evicting && c.mailbox.signal == nil:
		return 0, goredis.ErrEvicting
	case r.evictions() != "0":
		return left, errAfterEviction
	}
	return left, ErrGracePeriod
}

// recoveryLeft returns how much longer a state must last. If that is 0 or less, later scripts grant in that state.
func (c *claim) recoveryLeft(ctx context.Context, r report) (left time.Duration, evicting bool, err error) {
	slot, err := c.admit(ctx)
	if err != nil {
		return 0, false, err
	}
	n, err := call(ctx, c.Backend, func(ctx context.Context) ([]int64, error) {
		defer slot.release()
		keys := []string{c.Prefix + "recovery"}
		return c.scripts.recovery.Numbers(ctx, c.redis, 3, keys, r.server, r.evictions(), goredis.Millis(c.Lease))
	}, nil)
	if err != nil {
		return 0, false, err
	}
	left, evicting, begun := time.Duration(n[0])*time.Millisecond, n[1] == 1, n[2] == 1
	if left <= 0 {
		c.recovery.addSafe(r.state, c.Lease)
	} else if begun {
		c.runtime.Warn("free locks wait, because Redis may have lost keys", "wait", left, "evicted_keys", r.evictions())
	}
	return left, evicting, nil
}
