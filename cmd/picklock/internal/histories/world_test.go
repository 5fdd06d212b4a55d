package histories_test

import (
	"iter"
	"math/rand/v2"
	"slices"
	"time"
)

// This file plays a lease server and its clients. It shares no code with the reader or the checker.

const (
	ms           = time.Millisecond
	defaultLease = 2 * time.Second
	endless      = 1000 * time.Hour
)

// workload is what the server and its clients do.
type workload struct {
	clients, locks, rounds         int
	expires, lazyExpiry, ownLeases bool
	blocking, renewals, reentry    bool
	errors, unknowns               bool
	threads                        bool // a second thread of each client renews, and sometimes releases
	nested                         bool // a client takes further locks inside a hold
	session                        bool // a renewal extends all holds of its client
	firstToken                     int64
	broken                         bool // the server once grants a lock that is held
}

// operation is a call as its client saw it.
type operation struct {
	client, thread, lock int
	f, outcome           string // the outcome is ok, refused, error or unknown
	call, ret, lease     time.Duration
	token                int64
}

type serverLock struct {
	holder, count   int
	expiry          time.Duration
	token           int64
	grant, previous *operation   // that began this hold and the one before
	renewals        []*operation // that have set the expiry, including the acquires
}

type world struct {
	workload
	random        *rand.Rand
	now           time.Duration
	sleepers      []sleeper
	yield         func(time.Duration) bool // of the thread that is running
	server        []serverLock
	operations    []*operation
	latest        map[int]*operation // by client
	victim        serverLock         // the state that the double grant met
	intruder      *operation
	refusedHolder bool
}

type sleeper struct {
	until  time.Duration
	resume func() (time.Duration, bool)
}

func play(load workload, random *rand.Rand) *world {
	w := &world{workload: load, random: random, server: make([]serverLock, load.locks), latest: map[int]*operation{}}
	for lock := range w.server {
		w.server[lock].token = load.firstToken - 1
	}
	for client := range load.clients {
		w.start(func() {
			for range load.rounds {
				w.sleep(w.upTo(2500 * ms))
				w.section(client, random.IntN(load.locks))
			}
		})
	}
	for len(w.sleepers) > 0 {
		slices.SortStableFunc(w.sleepers, func(a, b sleeper) int { return int(a.until - b.until) })
		next := w.sleepers[0]
		w.now, w.sleepers = max(next.until, w.now+1), w.sleepers[1:]
		if length, alive := next.resume(); alive {
			w.sleepers = append(w.sleepers, sleeper{w.now + length, next.resume})
		}
	}
	return w
}

func (w *world) start(thread func()) {
	resume, _ := iter.Pull(func(yield func(time.Duration) bool) {
		w.yield = yield
		thread()
	})
	w.sleepers = append(w.sleepers, sleeper{w.now, resume})
}

func (w *world) sleep(length time.Duration) {
	yield := w.yield
	yield(length)
	w.yield = yield
}

func (w *world) upTo(most time.Duration) time.Duration {
	return time.Duration(w.random.Int64N(int64(most)))
}

func (w *world) oneIn(n int) bool { return w.random.IntN(n) == 0 }

func (w *world) latency() time.Duration {
	if w.oneIn(20) {
		return w.upTo(2500 * ms)
	}
	return w.upTo(20 * ms)
}

func (w *world) drawLease() time.Duration {
	switch {
	case !w.expires:
		return endless
	case w.ownLeases:
		return []time.Duration{700 * ms, defaultLease, 6 * time.Second}[w.random.IntN(3)]
	}
	return defaultLease
}

// section acquires a lock, works, and mostly releases it.
func (w *world) section(client, lock int) {
	do := func(thread int, f string) string {
		return w.send(&operation{client: client, thread: 2*lock*thread + thread, lock: lock, f: f, lease: w.drawLease()})
	}
	acquire := "try-acquire"
	if w.blocking && !w.oneIn(5) {
		acquire = "acquire"
	}
	if outcome := do(0, acquire); outcome != "ok" {
		if outcome == "unknown" && (!w.expires || w.oneIn(2)) {
			do(0, "release")
		}
		return
	}
	working, watching, count := true, w.threads && w.renewals, 1
	if watching {
		w.start(func() {
			for w.sleep(w.upTo(1200 * ms)); working && do(1, "renew") != "refused"; {
				w.sleep(w.upTo(1200 * ms))
			}
			watching = false
		})
	}
	for range 1 + w.random.IntN(4) {
		w.sleep(w.upTo(1200 * ms))
		switch {
		case w.reentry && w.oneIn(4):
			if do(0, acquire) == "ok" {
				count++
			}
		case w.nested && lock+1 < w.locks && w.oneIn(3):
			w.section(client, lock+1)
		case w.renewals && !w.threads:
			do(0, "renew")
		}
	}
	working = false
	if w.expires && w.oneIn(6) {
		count = 0
	}
	for range count {
		thread := 0
		if w.threads && !watching && w.oneIn(2) {
			thread = 1
		}
		for do(thread, "release") == "error" && w.oneIn(2) {
			w.sleep(w.upTo(100 * ms))
		}
	}
	for watching {
		w.sleep(200 * ms)
	}
}

// send makes one call and returns its outcome.
func (w *world) send(o *operation) string {
	w.sleep(1)
	o.call = w.now
	w.operations = append(w.operations, o)
	w.latest[o.client] = o
	w.sleep(w.latency())
	switch {
	case w.errors && w.oneIn(8):
		o.outcome = "error"
	case w.unknowns && w.oneIn(8):
		o.outcome = "unknown"
		w.start(func() { // the request may arrive after its timeout, but it is not overtaken
			w.sleep(w.upTo(400 * ms))
			if w.latest[o.client] == o && !w.oneIn(4) {
				w.serve(o)
			}
		})
		w.sleep(300 * ms)
	default:
		o.outcome = "ok"
		for !w.serve(o) {
			if o.f != "acquire" || w.now > o.call+6*time.Second {
				o.outcome = "refused"
				break
			}
			w.sleep(w.upTo(300 * ms))
		}
	}
	w.sleep(w.latency())
	o.ret = w.now
	return o.outcome
}

// serve executes a request, and reports whether it has succeeded.
func (w *world) serve(o *operation) bool {
	for lock := range w.server {
		if l := &w.server[lock]; w.now >= l.expiry {
			l.count = 0
		}
	}
	l := &w.server[o.lock]
	mine := l.count > 0 && l.holder == o.client
	switch {
	case o.f == "release" && mine:
		l.count--
		return true
	case o.f == "renew" && mine:
		for lock := range w.server {
			if other := &w.server[lock]; w.session && other.holder == o.client {
				w.extend(other, o)
			}
		}
	case o.f == "release", o.f == "renew":
		return false
	case mine && w.reentry:
		l.count++
	case l.count > 0 && (mine || !w.broken || w.intruder != nil || !w.oneIn(6)):
		w.refusedHolder = w.refusedHolder || mine && o.f == "try-acquire"
		return false
	default:
		if l.count > 0 {
			w.victim, w.intruder = *l, o
		}
		*l = serverLock{holder: o.client, count: 1, token: l.token + 1, grant: o, previous: l.grant}
	}
	o.token = l.token
	w.extend(l, o)
	return true
}

func (w *world) extend(l *serverLock, o *operation) {
	l.expiry, l.renewals = w.now+o.lease, append(l.renewals, o)
	if w.lazyExpiry {
		l.expiry += w.upTo(500 * ms)
	}
}

// rules are the further ways in which a model lets a hold end.
type rules struct {
	anyoneReleases bool
	unknownLease   bool // so a refused renewal may mean that the hold had expired
}

// doubleGrantIsCertain reports whether the clients' calls alone prove the double grant: both holds had begun at a time
// when neither can have ended.
func (w *world) doubleGrantIsCertain(under rules) bool {
	if w.intruder == nil || w.intruder.outcome != "ok" || w.victim.grant.outcome != "ok" {
		return false
	}
	// The success of a session's renewal may be that of another lock, so it counts only if it came in time.
	renewal := w.victim.grant
	for _, o := range w.victim.renewals {
		if o.outcome == "ok" && (!w.session || w.locks == 1 || o.f != "renew" || o.ret < renewal.call+renewal.lease) {
			renewal = o
		}
	}
	both := max(renewal.ret, w.victim.grant.ret, w.intruder.ret)
	for _, hold := range []struct{ grant, renewal *operation }{{w.victim.grant, renewal}, {w.intruder, w.intruder}} {
		began := hold.renewal.call
		// A waiter cannot have got the lock while the previous holder certainly had it.
		if p := w.victim.previous; p != nil && p.outcome == "ok" && p.client != hold.grant.client && p.ret < began {
			began = max(began, w.earliestEnd(p, p, p.call, under))
		}
		if w.earliestEnd(hold.grant, hold.renewal, began, under) <= both {
			return false
		}
	}
	return true
}

// earliestEnd bounds the end of a hold whose lease did not begin before a time.
func (w *world) earliestEnd(grant, renewal *operation, began time.Duration, under rules) time.Duration {
	end := began + renewal.lease
	for _, o := range w.operations {
		switch {
		case under.unknownLease && o.f == "renew" && o.outcome == "refused" && o.client == grant.client &&
			o.ret > grant.call:
			end = min(end, o.call)
		case o.lock != grant.lock || o.outcome != "unknown" && (o.outcome != "ok" || o.ret < grant.call):
		case o.f == "release" && (o.client == grant.client || under.anyoneReleases):
			end = min(end, o.call)
		case o.client == grant.client:
			end = min(end, max(o.call, began)+o.lease)
		}
	}
	return end
}
