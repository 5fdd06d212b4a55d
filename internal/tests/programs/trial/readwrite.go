package trial

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// KEYS[1] is the set of readers. KEYS[2] is the gate, which a writer holds, or the first reader for all readers.
var (
	readScript = redis.NewScript(purge + `
local gate = redis.call('GET', KEYS[2])
if not gate then
  redis.call('SET', KEYS[2], 'reader:' .. ARGV[1])
elseif redis.call('ZCARD', KEYS[1]) == 0 or gate:sub(1, 7) ~= 'reader:' then
  return 0
end` + join + outliveHolders + `
redis.call('PEXPIREAT', KEYS[2], last)` + succeed)
	// With ARGV[3], the last reader opens the gate only if it was also the first.
	endReadScript = redis.NewScript(purge + `
if redis.call('ZREM', KEYS[1], ARGV[1]) == 0 then return 0 end
local owner = ARGV[3] == '1' and 'reader:' .. ARGV[1] or 'reader:'
if redis.call('ZCARD', KEYS[1]) == 0 and (redis.call('GET', KEYS[2]) or ''):sub(1, #owner) == owner then
  redis.call('DEL', KEYS[2])
end` + succeed)
)

// readWrite makes a read-write lock. change alters the reader, whose scripts take keys.
func readWrite(change func(reader *leased, keys []string)) picklock.Lock {
	return onRedis(picklock.Lock{ReadWrite: true}, func(m *picklock.Machine) picklock.Mutex {
		writer := newLeased(m)
		reader := leasedOn(writer.client, writer.key, writer.lease)
		keys := []string{writer.key + ":readers", writer.key}
		reader.take, reader.drop = reader.scriptOn(keys, readScript), reader.scriptOn(keys, endReadScript, false)
		change(reader, keys)
		mutex := writer.mutex()
		mutex.RLock, mutex.TryRLock, mutex.RUnlock = reader.poll(reader.try), reader.try, reader.unlock
		mutex.Until = func() time.Time {
			if reader.until.After(writer.until) {
				return reader.until
			}
			return writer.until
		}
		return mutex
	})
}

func missingArgument(broken bool) picklock.Lock {
	return readWrite(func(reader *leased, keys []string) {
		if broken {
			reader.take = func(ctx context.Context, _ string) (bool, error) {
				return readScript.Run(ctx, reader.client, keys).Bool()
			}
		}
	})
}

func firstReadersGate(broken bool) picklock.Lock {
	return readWrite(func(reader *leased, keys []string) {
		reader.drop = reader.scriptOn(keys, endReadScript, broken)
	})
}
