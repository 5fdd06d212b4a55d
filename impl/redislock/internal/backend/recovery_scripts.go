package backend

import "github.com/picklock-dev/picklock/impl/redislock/internal/goredis"

// The scripts' part of the recovery wait, which recovery.go describes.

// The keys of the recovery wait, after the prefix. Neither has a TTL, so no volatile-* policy evicts them.
const (
	recordSuffix   = "unreleased-holds"
	recoverySuffix = "recovery"
)

// serverPrelude finds out which server runs the script. The last two arguments are the prefix and knownServers.text.
//
// describe returns the facts of INFO. healthyFor is 0 after a promotion or an eviction.
//
// identify sets recorded if the server keeps the record of holds. It sets state unless the Locker has listed that
// state, and cause if the Locker has to act before this server may grant. Without INFO the history is "-".
//
// Each section of INFO costs as much as several commands, so only the necessary ones are read. Evictions do not matter
// while the lock key exists. A replica cannot grant, and its state says nothing about its primary, which has the same
// replication ID. The uptime counts whole seconds, so it can be one too high.
//
// In cluster mode a script can reach the record only on the shard that has its slot, so no shard uses it. Without INFO,
// that mode shows in the success of ASKING. Do not probe with keys of two slots: on Valkey 9.1 that makes all later
// scripts of all clients fail. Other services may have shards too, so each call without INFO tries the record first.
//
// An ACL does not put the record out of reach: other Lockers may rely on it, so this one has to fail.
//
// miniredis keeps no record. Users' tests expire its keys with FastForward, which would look like a loss.
const serverPrelude = `
local prefix, known = ARGV[#ARGV - 1], ARGV[#ARGV]
local record, sections = prefix .. '` + recordSuffix + `', {}
local lease = tonumber(string.match(known, '^%d*'))
local history, recorded, state, cause, detail, blocked, inspecting
local function listed(text) return string.find(known, text, 1, true) end
local function info(section, label)
  local text = sections[section] or redis.pcall('INFO', section)
  sections[section] = text
  local _, last = string.find(type(text) == 'string' and text or '', label, 1, true)
  return last and string.match(text, '^%S+', last + 1)
end
local function describe()
  local id, evictions = info('server', 'run_id:'), info('stats', 'evicted_keys:')
  local promoted = info('replication', 'second_repl_offset:') ~= '-1'
  local uptime = math.max(info('server', 'uptime_in_seconds:') - 1, 0) * 1000
  return {
    process = string.sub(id, 1, 12), name = promoted and id .. ' ' .. history or id, promoted = promoted,
    evictions = evictions, healthyFor = not promoted and evictions == '0' and uptime or 0,
  }
end
local function reachesRecord()
  local result = redis.pcall('ZCARD', record)
  if type(result) == 'number' then return true end
  local refusal = string.lower(result and result.err or '')
  return string.find(refusal, '` + goredis.ScriptACLPhrase + `', 1, true)
    or string.find(refusal, '` + goredis.LaterScriptACLPhrase + `', 1, true)
end
local function identify(hasKey)
  if history or not lease then return end
  if listed(' ` + stateWithoutInfo + ` ') then
    history, recorded = '-', reachesRecord()
    if not recorded then cause, detail = 'unreachable', record end
    return
  end
  history = string.sub(info('replication', 'master_replid:') or '', 1, 12)
  recorded = listed(' ' .. history .. ':record ')
  if recorded or hasKey and listed(' ' .. history .. ':') then return end
  local function lacks(section, field)
    if info(section, field .. ':') then return false end
    cause, detail = 'missing', field
    if type(sections[section]) == 'table' then cause, detail = 'refused', sections[section].err end
    recorded = (redis.pcall('HELLO', '2') or {})[2] ~= 'miniredis' and not (redis.pcall('ASKING') or {}).ok
      and reachesRecord()
    if recorded then history, state = '-', '` + stateWithoutInfo + `' end
    return true
  end
  if lacks('replication', 'master_replid') or lacks('stats', 'evicted_keys') then return end
  if listed(' ' .. history .. ':' .. info('stats', 'evicted_keys:') .. ' ') then return end
  if info('replication', 'role:') == 'slave' or lacks('replication', 'second_repl_offset') then return end
  if lacks('server', 'run_id') or lacks('server', 'uptime_in_seconds') then return end
  local server = describe()
  recorded = info('server', '_mode:') ~= 'cluster' and reachesRecord()
  state, detail = history .. ':' .. (recorded and 'record' or server.evictions), server.name
  if listed(' ') and not listed(' ' .. server.process) and not inspecting then
    cause = 'unknown'
  elseif not recorded and (server.healthyFor < lease or listed(' ' .. server.process .. '!')) then
    cause = 'event'
  end
end
local function reply(result)
  if not (state or cause) then return result end
  return {result, cause or '', state or '', detail or '', blocked or 0}
end
`

// recordPrelude keeps the record of holds, a sorted set. Each hold that has not been released is a member: its lock
// key, scored by the time at which that key expires. Times are milliseconds on the server's clock.
//
// The member with the score 0 is the header "HISTORY PROCESS SINCE FORMER". It names the server by the starts of its
// replication ID and its run ID, or by "-" and "-" without INFO. The record has each hold that was granted or renewed
// after the time SINCE. FORMER is the process that this server is last known to have replaced, or "-".
//
// readRecord returns SINCE, FORMER, and whether there is any hold. If the header is missing, the record is complete
// only from now on. The exception is a first use: the key does not exist, this Locker has not met it on this server,
// and the server was never flushed. Then, and after a header of another server, the server's health counts, or a wait
// that the hash of recoveryScript has for its present state. A backup can change the replication ID of a server that
// was never promoted, and that loses nothing. A Locker without INFO cannot tell whose a header is, and accepts any.
//
// A Locker that has not listed the server writes even an unchanged header. So an ACL that forbids this refuses it
// before it has a lock key or a place in the queue.
//
// Each call removes one expired hold, so those of crashed holders cannot pile up.
const recordPrelude = `
local header
local function writeHeader(server, since, former)
  local text = server .. ' ' .. integer(since) .. ' ' .. former
  if inspecting then return end
  redis.call('ZADD', record, '0', text)
  if header and header ~= text then redis.call('ZREM', record, header) end
  header = text
end
local function readRecord()
  local members = redis.call('ZRANGE', record, '0', '1', 'WITHSCORES')
  header = members[2] == '0' and members[1]
  local itsHistory, itsProcess, since, former = string.match(header or '', '^(%S+) (%S+) (%S+) (%S+)$')
  since = tonumber(since or '')
  if state or not since or since > now() or itsHistory ~= history and history ~= '-' then
    if history ~= '-' then
      local server = describe()
      local foreign = since and (itsProcess ~= server.process or itsHistory ~= history and server.promoted)
      local firstUse = not members[1] and not string.find(known, ' ' .. server.process .. ' %S+:record ')
        and info('commandstats', 'cmdstat_') and not string.find(sections.commandstats, 'cmdstat_flush%a+:calls=[1-9]')
      if foreign or firstUse then
        local entry = redis.pcall('HGET', prefix .. '` + recoverySuffix + `', server.name)
        local seen = type(entry) == 'string' and string.match(entry, '^' .. server.evictions .. ' (%d+)')
        local safeSince = math.min(now() - server.healthyFor, tonumber(seen or now()))
        since, former = math.max(safeSince, since or safeSince), '-'
      end
      itsHistory, itsProcess = history, server.process
    end
    since, former = math.min(since or now(), now()), former or '-'
    writeHeader((itsHistory or '-') .. ' ' .. (itsProcess or '-'), since, former)
  end
  if members[3] and tonumber(members[4]) <= now() and not inspecting then redis.call('ZREM', record, members[3]) end
  return since, former, members[3] or members[1] and members[2] ~= '0'
end
`

// recoveryPrelude is part of the acquire, release and inspection scripts.
//
// recovering reports whether the free lock must not be granted, and sets blocked to the time that is left. recordHold
// follows each write of the lock key. The clock has been read before that write, so no hold outlasts an expired key.
const recoveryPrelude = clockPrelude + serverPrelude + recordPrelude + `
local function recovering(hasKey)
  identify(hasKey)
  if recorded and not blocked then
    local since, _, hasHolds = readRecord()
    local complete, expiry = since + lease, hasHolds and tonumber(redis.call('ZSCORE', record, KEYS[1]) or 0) or 0
    local left = math.max(complete, expiry) - now()
    if left > 0 then cause, blocked = cause or complete > now() and 'new record' or 'lost key', left end
  end
  if cause == 'unknown' or cause == 'event' then blocked = lease end
  return blocked
end
local function recordHold(ttl)
  if recorded then redis.call('ZADD', record, integer(now() + ttl), KEYS[1]) end
end
`

// recordingRenewal makes a renewal script update the record ARGV[3] too. The renewal comes first, because a server that
// is out of memory allows ZADD only after another write.
func recordingRenewal(script string) string {
	return `local time = redis.call('TIME')
local result = (function()` + script + `end)()
local expiry = time[1] * 1000 + math.floor(time[2] / 1000) + ARGV[2]
if result[1] == 1 then redis.call('ZADD', ARGV[3], string.format('%.0f', expiry), KEYS[1]) end
return result`
}

// replacementScript reports on the server of the lock key KEYS[1], which the process ARGV[1] once had. If it is another
// one, its record is complete only from now on.
//
// All Lockers share one wait, whichever former process they knew. A header that is older than ARGV[2], the time for
// which the Locker has known the process, is from an earlier replacement: the address has moved back and forth.
const replacementScript = clockPrelude + serverPrelude + recordPrelude + `
identify()
if recorded and history ~= '-' and describe().process ~= ARGV[1] then
  local since, former = readRecord()
  if former == '-' or since < now() - ARGV[2] then
    writeHeader(history .. ' ' .. describe().process, now(), ARGV[1])
  end
end
return reply(0)
`

// recoveryScript returns {left, evicting, begun} for the server ARGV[1] with ARGV[2] evictions. left is how much of the
// lease ARGV[3] has not passed in that state, and begun is 1 if the state is new. evicting is 1 if the count has been
// rising for a lease, with no wait in between that a Locker saw end.
//
// KEYS[1] is a hash without a TTL, so that an old event costs no second wait. Each server has an entry "evictions seen
// first": when that count was first seen, and the same for the first count of the present series, or 0. The hash starts
// over after 1,000 servers. If it is lost, the wait only begins again.
//
// ARGV[4] is given if the server has replaced a process, and is the time for which the Locker has known that one. The
// wait then begins again, under the rule of replacementScript. The entry "SERVER replaced" says when it last did.
const recoveryScript = `local write = redis.call` + recoverySteps

// inspectRecoveryScript has the result of recoveryScript, and changes nothing.
const inspectRecoveryScript = `local function write() end` + recoverySteps

const recoverySteps = `
local key, server, evicted, lease = KEYS[1], ARGV[1], ARGV[2], tonumber(ARGV[3])
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local entry = redis.call('HGET', key, server)
if not entry then
  local servers = tonumber(redis.call('HGET', key, 'servers') or 0) % 1000
  if servers == 0 then write('DEL', key) end
  write('HSET', key, 'servers', servers + 1)
end
local known, seen, first = string.match(entry or '', '^(%d+) (%d+) (%d+)$')
seen, first = tonumber(seen or 0), tonumber(first or 0)
local begun = known ~= evicted or seen > now
if ARGV[4] then
  local replaced = tonumber(redis.call('HGET', key, server .. ' replaced') or 0)
  if replaced < now - ARGV[4] or replaced > now then
    write('HSET', key, server .. ' replaced', string.format('%.0f', now))
    begun, first = true, 0
  end
end
if begun then seen = now end
if begun and first == 0 and evicted ~= '0' then first = now end
local left = seen + lease - now
if left <= 0 then first = 0 end
local updated = string.format('%s %.0f %.0f', evicted, seen, first)
if updated ~= entry then write('HSET', key, server, updated) end
return {left, (first > 0 and seen - first >= lease) and 1 or 0, begun and 1 or 0}
`
