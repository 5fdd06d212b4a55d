package point

import (
	"slices"
	"strings"
)

// word is one choice that keeps a program correct. Whether it fits depends only on the dimensions before its own.
type word struct {
	name string
	fits func(Point) bool
}

// dimension is a set of words of which a point has at most one.
type dimension struct {
	percent int // of the drawn points that try one of its words
	words   []word
}

func oneOf(percent int, words ...word) dimension { return dimension{percent, words} }

func surrounding(name string, fits func(Point) bool) dimension { return oneOf(15, word{name, fits}) }

var dimensions = []dimension{
	oneOf(100, // the subject
		word{"job", always},
		word{"periodic", always}, // a job that records each hour as done
		word{"claim", always},    // a periodic job that keeps the key of the hour
		word{"handler", always},  // concurrent calls that add to the balance of an order
		word{"loop", always},     // a leader loop
		word{"lock", always},
		word{"semaphore", always}), // two permits, by default in a sorted set
	oneOf(0, word{"python", always}, word{"node", always}, word{"java", always}),

	oneOf(80, // the idiom; by default SET NX PX, and a script that deletes the owner's key
		word{"watchrelease", unless("semaphore")},
		word{"watchacquire", unless("semaphore")},
		word{"lua", unless("semaphore")},
		word{"luasetnx", unless("semaphore")},
		word{"token", unless("semaphore")}, // also counts a fencing token
		word{"hash", unless("semaphore")},
		word{"zset", unless("semaphore")},
		word{"baton", beside("job", "handler")}, // a release keeps the key, and lets one waiter take it over
		word{"zknode", unless("semaphore", "claim")},
		word{"zkqueue", unless("claim")}),
	oneOf(20, word{"servers3", allOf(Point.OnRedis,
		unless("claim", "semaphore", "watchacquire", "watchrelease", "token", "baton"))}),
	oneOf(70, // waiting; by default an application tries once, and a library polls
		word{"poll", allOf(beside("job", "periodic", "handler"), unless("baton"))},
		word{"backoff", unless("claim", "loop", "baton")},
		word{"subscribe", unless("claim", "servers3", "baton")}, // on ZooKeeper, a watch
		word{"blpop", allOf(Point.OnRedis, unless("claim", "loop", "servers3", "baton"))}),
	oneOf(50, word{"pieces", Point.IsCall}, word{"parallel", Point.IsCall}),
	oneOf(60, // renewal
		word{"watchdog", allOf(Point.OnRedis, unless("claim", "loop"))},
		word{"stops", unless("claim")}, // a watchdog that tells the holder before the lease ends
		word{"extends", allOf(Point.OnRedis, unless("claim"), beside("pieces", "lock", "semaphore"))}),
	oneOf(50, // the lease; by default 30 s for an application
		word{"lease5s", unless("claim")},
		word{"lease10m", allOf(Point.OnRedis, unless("claim", "lock", "semaphore"))}),
	oneOf(70, // the length of the work; by default a tenth of the lease
		word{"halfwork", beside("job", "periodic", "handler")},
		word{"longwork", func(p Point) bool { return p.IsCall() && (p.Renews() || p.OnZooKeeper()) }}),
	oneOf(50, word{"hashedkey", always}, word{"datedkey", beside("periodic")}, word{"lockdb", Point.OnRedis}),

	oneOf(40, word{"once", beside("handler")}),    // each order is charged once
	oneOf(30, word{"entries", beside("handler")}), // two entry points for one order
	oneOf(70, // where the data is; by default in the store
		word{"redisdata", allOf(Point.OnRedis, beside("handler", "periodic"))},
		word{"nodedata", allOf(Point.OnZooKeeper, beside("handler", "periodic"))},
		word{"receipt", allOf(Point.OnRedis, beside("once"))}), // only the marker is on Redis, with a long TTL
	oneOf(20, word{"mark", beside("once", "periodic")}), // the marker is written before the work
	oneOf(35, word{"fenced", allOf(beside("handler"), unless("redisdata", "nodedata", "receipt", "mark"))}),
	oneOf(25, word{"failsopen", allOf(Point.IsCall, not(Point.Renews), unless("servers3", "fenced"))}),
	// A second lock inside the first. It never waits, so it would get no baton.
	oneOf(20, word{"nested", allOf(beside("job", "periodic", "handler"), unless("baton"))}),
	oneOf(40, word{"twoleases", allOf(Point.OnRedis, beside("nested"))}), // the outer one lasts four leases
	oneOf(15, word{"asyncrelease", beside("job", "periodic", "handler")}),
	oneOf(55,
		word{"threads", beside("lock")}, // they share a handle, and queue at a local mutex
		word{"reentrant", allOf(beside("lock"), Point.StatesDeadline)}),
	oneOf(40, word{"trylock", Point.IsLibrary}),

	oneOf(30, word{"ownsession", Point.OnZooKeeper}), // it dials ZooKeeper itself
	// One key has the latest hour that was claimed.
	oneOf(40, word{"periodvalue", allOf(beside("claim"), plainAcquire, unless("hash", "watchrelease", "hashedkey"))}),
	oneOf(30, word{"futures", Point.OnZooKeeper}), // the threads write asynchronously on the session of their process
	oneOf(40, word{"existswatch", allOf(Point.OnZooKeeper, beside("subscribe"), unless("semaphore"))}),
	oneOf(15, word{"tokenfeed", always}), // one goroutine of each process makes the tokens

	surrounding("metrics", always),
	surrounding("cache", Point.OnRedis),
	surrounding("status", always),
	surrounding("info", always),
	surrounding("ratelimit", Point.OnRedis),
	// With a shorter lease, the heartbeats of an hour are too many to simulate.
	surrounding("heartbeat", func(p Point) bool { return !p.Has("periodic") || p.Has("lease10m") }),
	surrounding("log", always),
	surrounding("alert", Point.OnRedis),
	surrounding("lastrun", always),
	surrounding("otherdb", Point.OnRedis),
	surrounding("configget", Point.OnRedis),       // it reads a setting when it connects
	surrounding("inner", unless("loop", "baton")), // a short lock after the work
	surrounding("pipeline", allOf(plainAcquire, unless("hash", "servers3", "periodvalue"))),
	surrounding("peek", allOf(Point.OnRedis, unless("semaphore", "periodvalue", "baton"))),
	surrounding("retry", always),
	surrounding("alwaysrelease", always),
	surrounding("asyncnotes", beside("metrics", "status", "info", "log", "lastrun")),

	oneOf(25, word{"declared", not(Point.IsLibrary)}), // the lock keys; otherwise picklock has to prove them
}

// portable are the words that the programs in Python, Node and Java know.
var portable = strings.Fields(`job handler loop lock lua poll lease5s once receipt mark failsopen nested twoleases
	metrics cache info alert lastrun bug-getset bug-setnxexpire bug-nottl bug-erroracquire bug-ignorerefusal
	bug-plaindel bug-getdel bug-keeponerror bug-earlyrelease bug-shortlease bug-hostkey bug-readfirst bug-writelast
	bug-norecheck bug-neverstepdown bug-exitonerror`)

// Languages are those beside Go.
func Languages() []string { return []string{"python", "node", "java"} }

// Language is the point's language, or "" for Go.
func (p Point) Language() string {
	for _, language := range Languages() {
		if p.Has(language) {
			return language
		}
	}
	return ""
}

// IsCall reports whether the subject is a function that takes the lock, works and returns.
func (p Point) IsCall() bool { return p.Has("job", "periodic", "claim", "handler") }

// IsLibrary reports whether the subject is a lock or a semaphore, and not an application.
func (p Point) IsLibrary() bool { return p.Has("lock", "semaphore") }

// OnZooKeeper reports whether the lock is kept there.
func (p Point) OnZooKeeper() bool { return p.Has("zknode", "zkqueue") }

// OnRedis reports whether the lock is kept there.
func (p Point) OnRedis() bool { return !p.OnZooKeeper() }

// InSortedSet reports whether the holders are the members of a sorted set.
func (p Point) InSortedSet() bool { return p.OnRedis() && p.Has("zset", "semaphore") }

// Waits reports whether a caller that is refused tries again.
func (p Point) Waits() bool {
	return p.IsLibrary() || p.Has("poll", "backoff", "subscribe", "blpop", "baton")
}

// Renews reports whether a call or a library prolongs its lease.
func (p Point) Renews() bool { return p.Has("watchdog", "stops", "extends") }

// Overstays reports whether the program goes on after a fault has let its lease run out, since nothing stops its
// holder. That is a defect of the idiom, which the twin has too.
func (p Point) Overstays() bool {
	isSilent := !p.Has("stops") && (p.Has("watchdog") || p.OnZooKeeper())
	return isSilent && (p.IsLibrary() || p.Has("longwork"))
}

// StatesDeadline reports whether a library tells its holder when the hold ends.
func (p Point) StatesDeadline() bool { return p.Has("stops") || p.OnRedis() && !p.Has("watchdog") }

// plainAcquire reports whether the acquire is one that sets a string or a field, and that a bug can replace.
func plainAcquire(p Point) bool {
	return p.OnRedis() && !p.Has("watchacquire", "lua", "luasetnx", "token", "zset", "baton", "semaphore")
}

func always(Point) bool { return true }

func beside(words ...string) func(Point) bool { return func(p Point) bool { return p.Has(words...) } }

func unless(words ...string) func(Point) bool { return not(beside(words...)) }

func not(test func(Point) bool) func(Point) bool { return func(p Point) bool { return !test(p) } }

func allOf(tests ...func(Point) bool) func(Point) bool {
	return func(p Point) bool {
		return !slices.ContainsFunc(tests, func(test func(Point) bool) bool { return !test(p) })
	}
}

func anyOf(tests ...func(Point) bool) func(Point) bool {
	return func(p Point) bool {
		return slices.ContainsFunc(tests, func(test func(Point) bool) bool { return test(p) })
	}
}
