package redislock

import "github.com/picklock-dev/picklock/impl/redislock/internal/goredis"

// The scripts of Redlock, for each server alike. KEYS[1] is the lock; ARGV[1] is the value that names the hold, ARGV[2]
// the lease in milliseconds. They answer with one number, a reply.

// redlockAcquire takes the key. Asking again for what was granted is granted again, and lasts no longer for it.
const redlockAcquire = `
local value = redis.call('GET', KEYS[1])
if value == ARGV[1] then return {1} end
if value then return {0} end
redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
return {1}
`

// redlockExtend gives a key that is there a whole lease. One that is gone is set again, which is another answer.
const redlockExtend = `
local value = redis.call('GET', KEYS[1])
if value == ARGV[1] then return {redis.call('PEXPIRE', KEYS[1], ARGV[2])} end
if value then return {0} end
redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2])
return {2}
`

type redlockScripts struct{ acquire, release, extend, restore *goredis.Script }

// composeRedlock puts the scripts together without the safeguards that off names.
func composeRedlock(off func(ablation string) bool) redlockScripts {
	release := setNXRelease
	if off(releaseWithoutCompare) {
		release = setNXReleaseAnyway
	}
	return redlockScripts{
		acquire: goredis.NewScript("the acquire script", redlockAcquire),
		release: goredis.NewScript("the release script", release),
		extend:  goredis.NewScript("the renewal script", setNXExtend),
		restore: goredis.NewScript("the restore script", redlockExtend),
	}
}
