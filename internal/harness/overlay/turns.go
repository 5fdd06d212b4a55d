package overlay

// turns makes the order of goroutines deterministic. The Go scheduler sees at most one goroutine of a bubble: the one
// that has the turn. The others wait in the bubble's own queue, in the order that one undisturbed processor would run
// them. Garbage collection, time slices, system calls and the race detector can then delay a run but not reorder it.
var turns = patch{
	changes: map[string][]change{
		"runtime/proc.go": {
			{name: "runqput", was: "func(pp *p, gp *g, next bool)", first: "if !takeTurn(gp, next) { return }"},
			{name: "park_m", was: "func(gp *g)", first: "endTurnOnPark(gp)"},
			{name: "gosched_m", was: "func(gp *g)", first: "yieldTurn(gp)"},
			{name: "goexit0", was: "func(gp *g)", first: "gp.bubble.passTurn()"},
		},
		"runtime/runtime2.go": {{name: "g", field: "awaitsTurn bool; parkUnlock func(*g, unsafe.Pointer) bool"}},
		"runtime/sema.go": {{
			name: "internal_sync_nanotime", was: "func() int64", // when a mutex enters starvation mode
			first: "if b := getg().bubble; b != nil { return b.now }",
		}},
		"runtime/synctest.go": {
			{name: "synctestBubble", field: "turnFree bool; turnNext guintptr; turnQueue gQueue"},
			{
				name: "synctestBubble.changegstatus", was: "func(gp *g, oldval, newval uint32)",
				first: "if oldval == _Gdead { gp.awaitsTurn = newval == _Grunnable }",
			},
		},
	},
	added: map[string]string{"runtime/machine_turns.go": `package runtime

import "unsafe"

// takeTurn reports whether a runnable goroutine may enter the run queue now. If not, its bubble queues it.
func takeTurn(gp *g, next bool) bool {
	if !gp.awaitsTurn {
		return true
	}
	gp.awaitsTurn = false
	b := gp.bubble
	lock(&b.mu)
	free := b.turnFree
	switch {
	case free:
		b.turnFree = false
	case next:
		if displaced := b.turnNext.ptr(); displaced != nil {
			b.turnQueue.pushBack(displaced)
		}
		b.turnNext.set(gp)
	default:
		b.turnQueue.pushBack(gp)
	}
	unlock(&b.mu)
	return free
}

func (b *synctestBubble) passTurn() {
	if b == nil {
		return
	}
	lock(&b.mu)
	gp := b.turnNext.ptr()
	if b.turnNext = 0; gp == nil {
		gp = b.turnQueue.pop()
	}
	b.turnFree = gp == nil
	unlock(&b.mu)
	if gp != nil {
		runqput(getg().m.p.ptr(), gp, true)
	}
}

// endTurnOnPark ends the turn of a goroutine that waits for another. One that waits for the runtime or the operating
// system keeps its turn.
func endTurnOnPark(gp *g) {
	if why := gp.waitreason; gp.bubble != nil && (why.isIdleInSynctest() || why.isSyncWait() || why.isChanWait()) {
		mp := getg().m
		gp.parkUnlock, mp.waitunlockf = mp.waitunlockf, unlockAndPassTurn
	}
}

func unlockAndPassTurn(gp *g, held unsafe.Pointer) bool {
	b := gp.bubble
	gp.awaitsTurn = true // before the unlock, after which another thread can wake it
	if gp.parkUnlock != nil && !gp.parkUnlock(gp, held) {
		gp.awaitsTurn = false
		return false
	}
	b.passTurn()
	return true
}

// yieldTurn is Gosched in a bubble, where it does not return.
func yieldTurn(gp *g) {
	b := gp.bubble
	if b == nil {
		return
	}
	trace := traceAcquire()
	if trace.ok() {
		trace.GoSched()
	}
	casgstatus(gp, _Grunning, _Grunnable)
	if trace.ok() {
		traceRelease(trace)
	}
	dropg()
	gp.awaitsTurn = true
	takeTurn(gp, false)
	b.passTurn()
	schedule()
}
`},
}
