package redislock

import "strings"

// The scripts of the Locker. Each is harmless if it is executed twice or late, so go-redis may resend them.
// Every call of Acquire has an ID: the 32 characters of its Locker's ID, and a serial number.

// queueKeys returns the keys of the acquire and release scripts. All have a TTL.
func queueKeys(lock string) []string {
	return []string{
		lock,             // "ID token" of the holder
		lock + ":queue",  // sorted set: the IDs of the waiters, in order of arrival
		lock + ":places", // hash: when each waiter loses its place, unless it asks again
		lock + ":token",  // the latest token
		lock + ":ended",  // sorted set: tombstones of the latest 100 IDs that have released or given up
	}
}

// Numbers are formatted with %.0f, because Lua would round them to 14 digits.
const queuePrelude = `
local lock, queue, places, counter, ended = KEYS[1], KEYS[2], KEYS[3], KEYS[4], KEYS[5]
local id, retention = ARGV[1], tonumber(ARGV[2])
local time = redis.call('TIME')
local micros = time[1] * 1000000 + time[2]
local now = math.floor(micros / 1000)
local holder = redis.call('GET', lock)
local mine = holder and string.sub(holder, 1, #id + 1) == id .. ' '
local function integer(n) return string.format('%.0f', n) end
local function leave(waiter)
  redis.call('ZREM', queue, waiter)
  redis.call('HDEL', places, waiter)
end
local function first()
  while true do
    local waiter = redis.call('ZRANGE', queue, 0, 0)[1]
    if not waiter then return nil, 0 end
    local ttl = tonumber(redis.call('HGET', places, waiter) or 0) - now
    if ttl > 0 then return waiter, ttl end
    leave(waiter)
  end
end
`

// queueAcquire returns {token, 0, 0} for a grant. Otherwise it returns {0, ttl, rank}: the milliseconds until the lock
// key or the first place expires, and the number of waiters ahead. ARGV[3] is the lease, and ARGV[4] the TTL of a
// place, or 0 for a call that does not queue.
const queueAcquire = queuePrelude + `
if redis.call('ZSCORE', ended, id) then return {0, 0, 0} end
if mine then
  redis.call('PEXPIRE', lock, ARGV[3])
  return {tonumber(string.sub(holder, #id + 2)), 0, 0}
end
local head, ttl
if holder then ttl = redis.call('PTTL', lock) else head, ttl = first() end
if not holder and (not head or head == id) then
  local last = tonumber(redis.call('GET', counter) or 0)
  local token = math.max(last + 1, micros)
  redis.call('SET', counter, integer(token), 'PX', integer(math.max(token - micros, 0) / 1000 + retention))
  redis.call('SET', lock, id .. ' ' .. integer(token), 'PX', ARGV[3])
  if head then leave(id) end
  return {token, 0, 0}
end
if ARGV[4] == '0' then return {0, ttl, 0} end
local rank = redis.call('ZRANK', queue, id)
if not rank then
  rank = redis.call('ZCARD', queue)
  redis.call('ZADD', queue, integer((redis.call('ZRANGE', queue, -1, -1, 'WITHSCORES')[2] or 0) + 1), id)
end
redis.call('PEXPIRE', queue, ARGV[2])
redis.call('HSET', places, id, integer(now + ARGV[4]))
redis.call('PEXPIRE', places, ARGV[2])
return {0, ttl, rank}
`

// queueRelease removes an ID as holder or waiter, and wakes the next waiter. It returns {held, trimmed}: 1 if the ID
// held the lock or has a tombstone, and 1 if its tombstone may have been dropped. ARGV[3] is the channel prefix.
//
// Its first write is a removal, which Redis allows when it is out of memory. PUBLISH may be forbidden.
const queueRelease = queuePrelude + `
if mine then redis.call('DEL', lock) else leave(id) end
local repeated = redis.call('ZADD', ended, integer(micros), id) == 0
redis.call('PEXPIRE', ended, ARGV[2])
local trimmed = redis.call('ZREMRANGEBYRANK', ended, 0, -101)
local head = (mine or not holder) and first()
if head then redis.pcall('PUBLISH', ARGV[3] .. string.sub(head, 1, 32), head) end
return {(mine or repeated) and 1 or 0, trimmed}
`

// queueMutations replace one piece of the scripts for each mutant.
var queueMutations = []struct{ ablation, old, new string }{
	{releaseWithoutCompare, "if mine then redis.call('DEL', lock) else", "do redis.call('DEL', lock)"},
	{renewalWithoutCompare, "redis.call('GET', KEYS[1]) == ARGV[1]", "true"},
	{tokenWithoutClock, "math.max(last + 1, micros)", "last + 1"},
	{tokenWithoutCounter, "math.max(last + 1, micros)", "micros"},
	{queueIgnored, " and (not head or head == id)", ""},
	{placeNeverExpires, "if ttl > 0", "if true"},
	{ownGrantRefused, "if mine then\n", "if false then\n"},
	{noTombstone, "redis.call('ZSCORE', ended, id)", "false"},
}

type queueScripts struct{ acquire, release, renew *script }

func composeQueue(off func(ablation string) bool) queueScripts {
	compose := func(name, source string) *script {
		for _, m := range queueMutations {
			if off(m.ablation) {
				source = strings.Replace(source, m.old, m.new, 1)
			}
		}
		return newScript(name, source)
	}
	return queueScripts{
		acquire: compose("the acquire script", queueAcquire),
		release: compose("the release script", queueRelease),
		// It names only the lock key, so it also works while a Cluster migrates the slot.
		renew: compose("the renewal script", setNXExtend),
	}
}
