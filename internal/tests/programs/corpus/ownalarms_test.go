package corpus

import "github.com/picklock-dev/picklock"

// triesLeftKey has c2 try three times after the heal, while the key of c1's lost release is still there.
var triesLeftKey = clients(holds("0s", "10ms"), "wait 2100ms, try, unlock, try, unlock, try, unlock") +
	"lock: {lease: 10s}\nuntil: 6s\ngrace: 23s\n" + faults("lose release of c1")

// silentSession is the session lock of package forms with neither a deadline nor a loss signal.
var silentSession = warned(&design{name: "silent-session", lock: func(string) picklock.Lock {
	lock := form("session").lock("")
	informed := lock.New
	lock.New = func(m *picklock.Machine) (picklock.Mutex, error) {
		mutex, err := informed(m)
		mutex.Until, mutex.Lost = nil, nil
		return mutex, err
	}
	return lock
}})

// ownAlarmRows have correct locks that picklock once failed for a reason of its own making.
var ownAlarmRows = []row{
	// Lock stands in for the missing TryLock, and times out on the key that c1 has left.
	{design: bare, label: "substitute for a try", scenario: triesLeftKey},
	{
		design: bare, label: "context that has ended",
		scenario: clients("lock for 0s, unlock, "+holds("10ms", "10ms"), holds("100ms", "10ms")),
	},
	// The signal comes in time, but after c2 has acquired and long before c1's write returns.
	{
		design: renewedSignal, label: "loss during a call", limitation: "removal",
		scenario: clients("lock, work 100ms, write, unlock", holds("100ms", "3s")) + "heal: 4s\nuntil: 5s\n" +
			faults("slow store>c1 by 3s for 1s at 50ms", "remove job on redis at 200ms"),
	},
	// The session is older than the hold, and so is the request that should have renewed it.
	{
		design: silentSession, label: "renewal lost before the acquire", limitation: "no-loss-signal",
		scenario: clients("lock, work 500ms, unlock, lock, work 600ms, unlock", holds("1s", "5ms")) +
			faults("lose renewal of c1 to redis silent"),
	},
	// The re-entry repeats the deadline that the fault has broken, and so promises nothing new.
	{
		design: countedNode, label: "re-entry with the same deadline", limitation: "session-expiry",
		scenario: reentersExpired,
	},
	// The engine itself connects a machine that restarts.
	{
		design: bareZooKeeper, label: "restart during a stall",
		scenario: clients(holds("0s", "10ms"), holds("100ms", "10ms")) + "heal: 6s\nuntil: 7s\n" +
			faults("stall c1 before site #1 for 2s at 200ms", "restart c1 at 250ms"),
	},
}
