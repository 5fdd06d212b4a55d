package backend

import "github.com/picklock-dev/picklock/impl/redislock/internal/goredis"

// The scripts of the Locker. Each is harmless if it is executed twice or late, so go-redis may resend them.
//
// Every call of Acquire has an ID: the 32 characters of its Locker's ID, a part of its own, and "@host:pid".
//
// Earlier releases run their own scripts on the same keys. Their waiters make no offer, so they are only woken, and
// their releases only wake the next waiter. Either way the waiter then takes the free lock with the acquire script.

// Keys returns the keys of the acquire and release scripts. All have a TTL.
func Keys(lock string) [5]string {
	return [...]string{
		lock,             // "ID token" of the holder
		lock + ":queue",  // sorted set: the IDs of the waiters, in order of arrival
		lock + ":places", // hash; see queuePrelude
		lock + ":token",  // the latest token
		lock + ":ended",  // sorted set: tombstones of the latest 1,000 calls that ended with a request unaccounted for
	}
}

// queueHolder reads the lock key, and whether the caller has it.
const queueHolder = `
local holder = redis.call('GET', KEYS[1])
local mine = holder and string.sub(holder, 1, #ARGV[1] + 1) == ARGV[1] .. ' '
`

// clockPrelude reads the server's clock at most once. Numbers are formatted with %.0f, because Lua would round them to
// 14 digits.
const clockPrelude = `
local reading
local function micros()
  if not reading then
    local time = redis.call('TIME')
    reading = time[1] * 1000000 + time[2]
  end
  return reading
end
local function now() return math.floor(micros() / 1000) end
local function integer(n) return string.format('%.0f', n) end
`

// queuePrelude has what the acquire and release scripts share. ARGV[1] is the ID, and ARGV[2] the TTL of all keys but
// the lock key. Times are milliseconds on the server's clock. The hash of places has these fields:
//
//	ID           when the waiter loses its place, unless it asks again
//	ID offer     "time attempt": when a key that is handed to the waiter expires, and which of its attempts said so
//	unannounced  until when waiters should poll, because a release was not allowed to publish
//
// The time of an offer has a leading 0 if the waiter keeps the record of holds. A release records a handoff only to
// such a waiter, since another one would never remove it. Earlier releases read the same number.
const queuePrelude = `
local lock, queue, places, counter, ended = KEYS[1], KEYS[2], KEYS[3], KEYS[4], KEYS[5]
local id, retention = ARGV[1], ARGV[2]
local function grant(owner, ttl)
  local last = tonumber(redis.call('GET', counter) or 0)
  local token = math.max(last + 1, micros())
  redis.call('SET', counter, integer(token), 'PX', integer(math.max(token - micros(), 0) / 1000 + retention))
  redis.call('SET', lock, owner .. ' ' .. integer(token), 'PX', ttl)
  return token
end
local function leave(waiter)
  redis.call('ZREM', queue, waiter)
  redis.call('HDEL', places, waiter, waiter .. ' offer')
end
local function first()
  while true do
    local waiter = redis.call('ZRANGE', queue, 0, 0)[1]
    if not waiter then return nil, 0 end
    local ttl = tonumber(redis.call('HGET', places, waiter) or 0) - now()
    if ttl > 0 then return waiter, ttl end
    leave(waiter)
  end
end
`

// AcquireScript returns the token of a grant. Otherwise it returns {ttl, rank, poll}: the time until the lock key or
// the first place expires, the number of waiters ahead, and 1 if the release may not be announced.
//
// ARGV[3] is the lease, and ARGV[4] the TTL of the place, or 0 for a call that does not queue. ARGV[5] is the TTL of
// the offer, and ARGV[6] the number of the attempt. recoveryPrelude has two further arguments, and can wrap the reply.
const AcquireScript = recoveryPrelude + acquireShortcut + queueHolder + queuePrelude + acquireInTurn

// acquireShortcut does for an idle name what grant would do. It tolerates an ACL that was written for an earlier
// release and forbids EXISTS.
const acquireShortcut = `
if redis.pcall('EXISTS', KEYS[1], KEYS[2], KEYS[5]) == 0 and not recovering() then
  local token = micros()
  if token > tonumber(redis.call('GET', KEYS[4]) or 0) then
    local text = integer(token)
    redis.call('SET', KEYS[4], text, 'PX', ARGV[2])
    redis.call('SET', KEYS[1], ARGV[1] .. ' ' .. text, 'PX', ARGV[3])
    recordHold(ARGV[3])
    return reply(token)
  end
end
`

// acquireInTurn grants the lock if it is the caller's turn, and otherwise keeps the caller's place. A refusal
// identifies the server too, so that a Locker that has only waited notices a replacement. It also reads the record, so
// that a recovery wait runs while a dead holder's key expires. A call that does not queue is refused even if the
// server takes no writes. The Locker then does not list that server, so its next call writes the header again.
const acquireInTurn = `
if redis.call('ZSCORE', ended, id) then return {0, 0, 0} end
identify(holder)
if holder and recorded then
  if ARGV[4] ~= '0' then readRecord() elseif not pcall(readRecord) and not cause then state = nil end
end
if mine then
  micros()
  redis.call('PEXPIRE', lock, ARGV[3])
  recordHold(ARGV[3])
  return reply(tonumber(string.sub(holder, #id + 2)))
end
local head, ttl
if holder then ttl = redis.call('PTTL', lock) else head, ttl = first() end
if not holder and not recovering() and (not head or head == id) then
  local token = grant(id, ARGV[3])
  recordHold(ARGV[3])
  if head then leave(id) end
  return reply(token)
end
if ARGV[4] == '0' then return reply({ttl, 0, 0}) end
local rank = redis.call('ZRANK', queue, id)
if not rank then
  rank = redis.call('ZCARD', queue)
  redis.call('ZADD', queue, integer((redis.call('ZRANGE', queue, -1, -1, 'WITHSCORES')[2] or 0) + 1), id)
end
redis.call('PEXPIRE', queue, retention)
local offer = (recorded and '0' or '') .. integer(now() + ARGV[5]) .. ' ' .. ARGV[6]
redis.call('HSET', places, id, integer(now() + ARGV[4]), id .. ' offer', offer)
redis.call('PEXPIRE', places, retention)
return reply({ttl, rank, tonumber(redis.call('HGET', places, 'unannounced') or 0) > now() and 1 or 0})
`

// releaseScript removes an ID as holder or waiter, and hands a free lock to the next waiter. It returns 1 if the ID
// held the lock. ARGV[3] is 1 if the ID needs a tombstone. ARGV[4] and ARGV[5] are those of recoveryPrelude.
//
// The waiter's key lasts only as long as its offer, so a dead waiter blocks the lock no longer than its place would.
// The message is "ID token ttl attempt", or only the ID if the waiter has to ask.
//
// A holder's handoff is subject to the recovery wait too. If the release is resent after a failover, it can find its
// key on a replica that has missed both the first copy and the next hold.
//
// A hold whose key is lost stays in the record until it expires, since the record does not say whose it is.
//
// The first write is a removal, which Redis allows when it is out of memory. PUBLISH may be forbidden.
const releaseScript = queueHolder + `
if mine then
  redis.call('DEL', KEYS[1])
  if string.find(ARGV[5], ':record ', 1, true) then redis.call('ZREM', ARGV[4] .. '` + recordSuffix + `', KEYS[1]) end
  if ARGV[3] == '0' and redis.call('ZCARD', KEYS[2]) == 0 then return 1 end
end
` + recoveryPrelude + queuePrelude + `
if not mine then leave(id) end
if mine and not listed(':record ') then -- the Locker may never have got a reply
  identify(mine)
  if recorded then redis.call('ZREM', record, lock) end
end
if ARGV[3] == '1' then
  redis.call('ZADD', ended, integer(micros()), id)
  redis.call('PEXPIRE', ended, retention)
  redis.call('ZREMRANGEBYRANK', ended, 0, -1001)
end
local head = (mine or not holder) and first()
if head then
  local message = head
  local expiry, attempt = string.match(redis.call('HGET', places, head .. ' offer') or '', '^(%d+) (%d+)$')
  if expiry and expiry - now() > 0 and not recovering(mine) then
    local ttl = integer(expiry - now())
    message = head .. ' ' .. integer(grant(head, ttl)) .. ' ' .. ttl .. ' ' .. attempt
    if string.sub(expiry, 1, 1) == '0' then recordHold(ttl) end
    leave(head)
  end
  if type(redis.pcall('PUBLISH', prefix .. string.sub(head, 1, 32), message)) ~= 'number' then
    redis.call('HSET', places, 'unannounced', integer(now() + retention))
    redis.call('PEXPIRE', places, retention)
  end
end
return reply(mine and 1 or 0)
`

// RenewScript returns {1} if the lock key has the value ARGV[1], and then gives it the TTL ARGV[2]. It compares the
// token too, because a late copy of an acquire can win the lock for the same ID after a rival has had it.
//
// It names only the lock key, so it also works while a Cluster migrates the slot.
const RenewScript = `
if redis.call('GET', KEYS[1]) == ARGV[1] then return {redis.call('PEXPIRE', KEYS[1], ARGV[2])} end
return {0}
`

// sparePrelude precedes RenewScript on a spare connection, to tell a missing key from a rival's; see errKeyUnseen.
const sparePrelude = `if not redis.call('GET', KEYS[1]) then return {-1} end`

// holderScript returns the value of the lock key, or else the first waiter, or "". Unlike plain reads, it is never
// routed to a replica.
const holderScript = `return redis.call('GET', KEYS[1]) or redis.call('ZRANGE', KEYS[2], 0, 0)[1] or ''`

type queueScripts struct{ acquire, release, renew, holder, recovery, replacement *goredis.Script }

func newQueueScripts() queueScripts {
	return queueScripts{
		acquire:     goredis.NewScript("the acquire script", AcquireScript),
		release:     goredis.NewScript("the release script", releaseScript),
		renew:       goredis.NewScript("the renewal script", RenewScript),
		holder:      goredis.NewScript("the holder script", holderScript),
		recovery:    goredis.NewScript("the recovery script", recoveryScript),
		replacement: goredis.NewScript("the replacement script", replacementScript),
	}
}
