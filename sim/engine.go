package sim

import (
	"cmp"
	"fmt"
	"slices"
	"testing/synctest"
	"time"
)

// item is something that a goroutine of a machine asked for. Items of one quiescence are put into an order that does
// not depend on which goroutine ran first.
type item struct {
	class   itemClass
	process *Process
	lane    uint64
	asker   uint64 // see task.number; 0 for what must stay in the order of calls
	action  func()
	start   *goroutine
	turn    chan struct{}
	timer   *timer
	call    *directConn
	wire    *wireConn // sends the next length bytes of what it has pending, or its end
	length  int
	purpose any // of the goroutine that sends
}

// itemClass orders what is asked for within one instant. Actions come first, so that what a goroutine reports is known
// before a fault can strike at what it sends next.
type itemClass uint8

const (
	itemAction itemClass = iota
	itemStart            // also a turn
	itemTimer
	itemDial
	itemSend
)

// compare orders by class, machine, deadline (timers) or lane, and goroutine. What is equal stays in order of calls,
// which only is an order when one goroutine made them.
func (it *item) compare(o *item) int {
	if it.class != o.class {
		return cmp.Compare(it.class, o.class)
	}
	if it.process != o.process {
		if c := cmp.Compare(it.process.node.number, o.process.node.number); c != 0 {
			return c
		}
		return cmp.Compare(it.process.incarnation, o.process.incarnation)
	}
	if it.class == itemTimer {
		return cmp.Or(cmp.Compare(it.timer.deadline, o.timer.deadline), cmp.Compare(it.asker, o.asker))
	}
	return cmp.Or(cmp.Compare(it.lane, o.lane), cmp.Compare(it.asker, o.asker))
}

// ask queues an item for the engine. For any goroutine.
func (w *World) ask(it item) {
	w.mutex.Lock()
	w.askLocked(it)
	w.mutex.Unlock()
}

func (w *World) askLocked(it item) {
	w.outbox = append(w.outbox, it)
	w.wakeEngineLocked()
}

// wakeEngineLocked ends the engine's sleep at this instant, as soon as all goroutines are blocked again.
func (w *World) wakeEngineLocked() {
	if w.sleeping {
		w.sleeping = false
		w.sleep.Reset(0)
	}
}

// quiesce waits until every goroutine of the world is blocked and takes in what they asked for.
func (w *World) quiesce() {
	for w.dirty.Load() || w.pending() {
		if w.dirty.Load() {
			w.rest()
		}
		w.flush()
	}
}

// rest waits until every goroutine of the world is blocked. In a live one nobody can tell: what they ask for later
// wakes the engine.
func (w *World) rest() {
	w.dirty.Store(false)
	if !w.live {
		synctest.Wait()
	}
}

// pending reports whether anything was asked for.
func (w *World) pending() bool {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return len(w.outbox) > 0
}

// RunUntil lets the world run until simulated time end. It stops early when the run has failed, or when stop (if given)
// says so; stop is asked before the first event and after each.
func (w *World) RunUntil(end time.Duration, stop func() bool) {
	w.dirty.Store(true) // the body may have woken somebody
	for {
		w.quiesce()
		if w.Failed() != nil || stop != nil && stop() {
			return
		}
		next := w.next()
		if next == nil || next.at > int64(end) {
			if w.advance(int64(end)) {
				return
			}
		} else if w.advance(next.at) {
			w.step()
		}
	}
}

// next is the earliest event that has something to do, nil when there is none. Those that have not, because their timer
// was stopped or their time-out was moved on, are removed without letting time pass to them.
func (w *World) next() *event {
	for len(w.queue.heap) > 0 {
		e := &w.queue.heap[0]
		switch {
		case e.timer != nil && !e.timer.due(e):
			t, generation := e.timer, e.generation
			w.queue.pop()
			w.queueAgain(t, generation)
		case e.deadline != nil && !e.deadline.due(e):
			d, generation := e.deadline, e.generation
			w.queue.pop()
			d.queueAgain(generation)
		default:
			return e
		}
	}
	return nil
}

// advance moves time forward to at. It is false when a timer of the runtime woke somebody on the way who asked for
// something, so that there may be an earlier event now.
func (w *World) advance(at int64) bool {
	if !w.config.RuntimeTimers {
		w.now.Store(max(at, w.now.Load()))
		return true
	}
	rest := at - w.sinceStart()
	if w.live && rest < residues { // a timer may take a millisecond for so little
		w.now.Store(max(at, w.sinceStart()))
		return true
	}
	undisturbed := true
	if rest > 0 && !w.skip(rest) {
		undisturbed = w.sleepFor(time.Duration(rest))
	}
	w.now.Store(w.sinceStart())
	if !undisturbed {
		w.trace.current = 0 // no event led to what was asked
	}
	return undisturbed
}

// skip moves the runtime's clock at once, if no goroutine can run and no timer of the runtime is due meanwhile.
func (w *World) skip(rest int64) bool {
	return runtimeSkip != nil && !w.live && !w.pending() && w.Failed() == nil && runtimeSkip(rest)
}

// sleepFor lets the runtime's clock run. It is false when something came up: whoever asks for something, or panics,
// resets the timer to now.
func (w *World) sleepFor(rest time.Duration) bool {
	w.mutex.Lock()
	if w.sleeping = len(w.outbox) == 0 && w.Failed() == nil; !w.sleeping { // of a live world: somebody was quick
		rest = 0
	}
	w.sleep.Reset(rest)
	w.mutex.Unlock()
	<-w.sleep.C
	w.rest() // timers of the runtime that are due at this very instant come before the event
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.sleeping = false
	return len(w.outbox) == 0 && w.Failed() == nil
}

// step takes the earliest event and delivers it.
func (w *World) step() {
	e := w.queue.pop()
	if uint64(w.progress.Add(1)) > w.config.MaxEvents {
		w.fail(fmt.Errorf("%w (%d by %v)", errTooManyEvents, w.config.MaxEvents, w.Now()))
		return
	}
	w.trace.current = 0
	waits := e.message != nil && w.waits(&e)
	if waits || e.isOfServers() {
		w.ownEvents++
	}
	switch {
	case waits:
	case e.message != nil:
		w.orderBefore(e.message.To())
		if !w.holdsBack(e) {
			w.arrive(e)
		}
	case e.timer != nil:
		w.orderBefore(e.timer.process.node)
		w.fireTimer(e)
	case e.deadline != nil:
		e.deadline.expire(e)
	default:
		if !e.passive {
			w.Changed()
		}
		e.action()
		w.dirty.Store(true)
	}
}

// flush takes in what goroutines asked for since the last quiescence.
func (w *World) flush() {
	w.mutex.Lock()
	items := w.outbox
	w.outbox, w.spare = w.spare[:0], nil
	w.mutex.Unlock()
	if len(items) > 1 {
		slices.SortStableFunc(items, func(a, b item) int { return a.compare(&b) })
	}
	for i := range items {
		w.take(&items[i])
	}
	clear(items)
	w.spare = items[:0]
}

// take does what an item asks for. Of an incarnation that has crashed since, nothing is taken but the failure of a dial
// for which somebody waits.
func (w *World) take(it *item) {
	if it.process.dead.Load() && it.class != itemDial {
		return
	}
	w.orderBefore(it.process.node)
	if it.class == itemDial {
		if w.config.OnDial != nil {
			w.config.OnDial(it.process.node)
		}
		it.process.node.Attempted()
	}
	switch {
	case it.call != nil:
		it.call.begin(it.purpose)
	case it.wire != nil:
		it.wire.send(it.length, it.purpose)
	case it.timer != nil:
		w.queueTimer(it.timer)
	case it.start != nil:
		// One after the other: what one asks for first is in the outbox before the next one runs.
		it.process.launch(it.start)
		w.rest()
	case it.turn != nil:
		close(it.turn)
		w.rest()
	default:
		it.action()
	}
}
