package backend

// With a grace period, a missing lock key does not prove that the lock is free. The proof is the ledger: one hash
// without a TTL for all names, which Redis therefore keeps or loses as a whole. It has these fields:
//
//	server    the run ID and the replication ID of the server on which the epoch began
//	epoch     a unique text, replaced when the ledger is new or has come from another server
//	tick      a counter that stands in for time, because the server's clock can step
//	settled   the latest tick that is known to have ended a grace period ago; missing in a new epoch
//	swept     when a Locker was last asked to remove old entries, in seconds on the server's clock
//	=LOCKKEY  the entry "ID tick" of a hold that has not been released, with the tick of its latest renewal
//
// The winner of a lock key may enter if the epoch has a settled tick, and the name has no entry with a later one.
//
// Say c1 renews in tick 4, and its key is then evicted. c2 wins the key and finds that entry, so the entry script ends
// tick 4. The Locker of c2 lets a grace period pass on its own clock, and then settles tick 4. By then c1 is past its
// deadline, which is less than a lease after its latest renewal. So is every other holder whose entry still has tick 4
// or less, and settling removes all those entries.

// keepLockKey begins the scripts that have the keys and arguments of RenewScript, and the ledger as KEYS[2].
const keepLockKey = `
local owned = redis.call('GET', KEYS[1]) == ARGV[1]
if not owned then return {0} end
redis.call('PEXPIRE', KEYS[1], ARGV[2])
local ledger, field, id = KEYS[2], '=' .. KEYS[1], string.match(ARGV[1], '^[^ ]+')
`

// ledgerRenewScript is RenewScript that also updates the hold's entry, or restores it in a ledger that has lost it.
const ledgerRenewScript = keepLockKey + `
redis.call('HSET', ledger, field, id .. ' ' .. (redis.call('HGET', ledger, 'tick') or '0'))
return {1}
`

// The first element of the entry script's reply, beside those of a renewal.
const (
	entered       = 1
	formerHolder  = 2
	infoForbidden = 3
)

// enterScript renews the key of a winner, and writes its entry unless a former holder may still be at work.
//
// The reply may go on with an epoch and a tick that has ended, which the Locker is to settle. After formerHolder it
// always does. After entered it does so once a minute if the ledger has other entries, so that those of crashed holders
// are removed even if their names are never used again.
const enterScript = keepLockKey + `
local function info(section, label)
  local text = redis.pcall('INFO', section)
  if type(text) ~= 'string' then return nil end
  local _, last = string.find(text, label, 1, true)
  return last and string.sub(text, last + 1, last + 40)
end
local process, history = info('server', '\nrun_id:'), info('replication', '\nmaster_replid:')
if not process or not history then return {3} end
local server = process .. ' ' .. history
local known, epoch, tick, settled, swept, entry =
  unpack(redis.call('HMGET', ledger, 'server', 'epoch', 'tick', 'settled', 'swept', field))
tick = tonumber(tick or 0)
local function endTick()
  tick = tick + 1
  redis.call('HSET', ledger, 'tick', tick)
end
if known ~= server then
  local time = redis.call('TIME')
  epoch, settled, swept = ARGV[1] .. ' ' .. time[1] .. '.' .. time[2], false, time[1]
  redis.call('HDEL', ledger, 'settled')
  redis.call('HSET', ledger, 'server', server, 'epoch', epoch, 'swept', swept)
  endTick()
end
local holder, renewed = string.match(entry or '', '^([^ ]+) (%d+)$')
local unreleased = holder and holder ~= id and tonumber(renewed) > tonumber(settled or -1)
if unreleased and tonumber(renewed) >= tick then endTick() end
if unreleased or not settled then return {2, epoch, tick - 1} end
redis.call('HSET', ledger, field, id .. ' ' .. tick)
if redis.call('HLEN', ledger) > 6 then
  local now = redis.call('TIME')[1]
  if math.abs(now - swept) >= 60 then
    redis.call('HSET', ledger, 'swept', now)
    endTick()
    return {1, epoch, tick - 1}
  end
end
return {1}
`

// inspectLedger is the part of inspectScript that applies the rule of enterScript, unless the holder has entered.
const inspectLedger = `
  local server, settled, entry = unpack(redis.call('HMGET', KEYS[4], 'server', 'settled', '=' .. KEYS[1]))
  local owner, renewed = string.match(entry or '', '^([^ ]+) (%d+)$')
  local present = (info('server', 'run_id:') or '') .. ' ' .. (info('replication', 'master_replid:') or '')
  local entered = owner and owner == string.match(holder or '', '^[^ ]+')
  graceIsDue = not entered and (server ~= present or not settled or owner and tonumber(renewed) > tonumber(settled))
`

// settleScript settles the tick ARGV[2] of the epoch ARGV[1], and removes the entries that this makes obsolete from one
// page of the ledger KEYS[1]. ARGV[3] is the cursor of that page. It returns the next cursor, or 0 at the end. Only the
// first Locker to settle a tick reads the entries.
const settleScript = `
local epoch, settled = unpack(redis.call('HMGET', KEYS[1], 'epoch', 'settled'))
local tick = tonumber(ARGV[2])
if epoch ~= ARGV[1] then return '0' end
if tick > tonumber(settled or -1) then
  redis.call('HSET', KEYS[1], 'settled', ARGV[2])
elseif ARGV[3] == '0' then
  return '0'
end
local cursor, page = unpack(redis.call('HSCAN', KEYS[1], ARGV[3], 'MATCH', '=*', 'COUNT', 500))
for i = 1, #page, 2 do
  if tonumber(string.match(page[i + 1], '%d+$')) <= tick then redis.call('HDEL', KEYS[1], page[i]) end
end
return cursor
`

// ledgerAcquireScript is AcquireScript with the ledger as KEYS[6], which it only declares: a Cluster then refuses it
// before it has written anything.
//
// ARGV[7] is the value of a lock key with which the caller has failed to enter, or empty. That key gets a new token,
// since a former primary may have given out higher ones in the meantime.
const ledgerAcquireScript = recoveryPrelude + acquireShortcut + queueHolder + queuePrelude + `
if holder == ARGV[7] then return grant(id, ARGV[3]) end
` + acquireInTurn

// ledgerReleaseScript is releaseScript with the ledger as KEYS[6]. It removes the caller's entry even if the lock key
// is lost, because a release proves that the work has stopped.
const ledgerReleaseScript = `
local entry = redis.call('HGET', KEYS[6], '=' .. KEYS[1])
if entry and string.match(entry, '^[^ ]+') == ARGV[1] then redis.call('HDEL', KEYS[6], '=' .. KEYS[1]) end
` + releaseScript
