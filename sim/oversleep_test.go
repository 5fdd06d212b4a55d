package sim

import (
	"slices"
	"testing"
	"time"
)

// polling is a world in which c1 asks a server again and again.
type polling struct {
	pause   func(attempt int) time.Duration
	expiry  time.Duration
	after   int
	holds   bool
	once    bool
	prepare func(w *World, waiter *Node)
}

const (
	pollPause = 50 * time.Millisecond
	pollEnd   = 100 * time.Second
	pollStep  = 10 * time.Second
)

// attempts returns when c1 has sent its requests.
func (p polling) attempts(t *testing.T) (at []time.Duration) {
	t.Helper()
	if p.pause == nil {
		p.pause = func(int) time.Duration { return pollPause }
	}
	sent := func(point Point, m *Message) {
		if point == PointSend {
			at = append(at, m.From().world.Now())
			m.From().Attempted()
		}
	}
	clean(t, Run(t, steady(Config{Taps: []Tap{sent}}), func(w *World) {
		w.NewNode(NodeConfig{Name: "server", Service: &echo{}})
		waiter := w.NewNode(NodeConfig{Name: "c1"})
		w.SetOversleep(&Oversleep{
			After: max(p.after, 2), Step: pollStep, MayBeLate: func(*Node, any) bool { return !p.holds },
			OncePerChange: p.once,
			Expiry:        func(after time.Duration) (time.Duration, bool) { return p.expiry, p.expiry > after },
		})
		waiter.SetWaiting(1)
		process := waiter.Process()
		client := process.NewDirectClient(DirectConfig{Address: "server"})
		process.Go("waiter", func() {
			for attempt := 0; process.Context().Err() == nil; attempt++ {
				if _, err := client.Do(process.Context(), "TRY"); err != nil && process.Context().Err() == nil {
					at = append(at, -w.Now())
				}
				process.LibraryClock().Sleep(p.pause(attempt))
			}
		})
		if p.prepare != nil {
			p.prepare(w, waiter)
		}
		w.RunUntil(pollEnd, nil)
	}))
	return at
}

func between(attempts []time.Duration, from, to time.Duration) (n int) {
	for _, at := range attempts {
		if from <= at && at < to {
			n++
		}
	}
	return n
}

func TestOversleepKeepsTheAttemptsAroundAnEvent(t *testing.T) {
	const event, period = 33333 * time.Millisecond, pollPause + 3*time.Millisecond
	for name, world := range map[string]polling{
		"expiry": {expiry: event},
		"fault":  {prepare: func(w *World, _ *Node) { w.At(event, func() {}) }},
		"release": {prepare: func(w *World, _ *Node) {
			holder := w.NewNode(NodeConfig{Name: "c2"}).Process()
			holder.Clock().AfterFunc(event, func() { holder.Do(0, w.Changed) })
		}},
	} {
		got := world.attempts(t)
		if len(got) > 25 || between(got, event-period, event) != 1 || between(got, event, event+2*period) != 2 {
			t.Errorf("%s at %v: attempts at %v", name, event, got)
		}
	}
}

func TestWaiterTriesOnceForEachChange(t *testing.T) {
	const event = 33333 * time.Millisecond
	got := polling{once: true, prepare: func(w *World, _ *Node) { w.At(event, func() {}) }}.attempts(t)
	if between(got, event-time.Second, event+time.Second) != 1 || between(got, event, event+pollPause) != 1 {
		t.Errorf("change at %v: attempts at %v", event, got)
	}
}

func TestOversleepEndsWithAChangeThatNothingAnnounced(t *testing.T) {
	const change = 33333 * time.Millisecond
	got := polling{prepare: func(w *World, _ *Node) { w.Observe(change, w.Changed) }}.attempts(t)
	if len(got) > 25 || between(got, change, change+pollPause) != 1 {
		t.Errorf("attempts at %v", got)
	}
	for i := 1; i < len(got); i++ {
		gap := got[i] - got[i-1]
		if phase := (gap - 2*time.Millisecond) % pollPause; gap > pollStep*9/8+2*pollPause || phase > time.Millisecond/10 {
			t.Errorf("%v between attempts %d and %d", gap, i, i+1)
		}
	}
}

func TestOversleepDelaysNoOtherTimer(t *testing.T) {
	var fired []time.Duration
	got := polling{prepare: func(w *World, waiter *Node) {
		for _, span := range []time.Duration{3 * time.Second, 42 * time.Second} {
			waiter.Process().LibraryClock().AfterFunc(span, func() { fired = append(fired, w.Now().Round(time.Millisecond)) })
		}
	}}.attempts(t)
	if len(got) > 25 || !slices.Equal(fired, []time.Duration{3 * time.Second, 42 * time.Second}) {
		t.Errorf("timers fired at %v, beside %d attempts", fired, len(got))
	}
}

func TestOversleepLeavesAlone(t *testing.T) {
	for name, world := range map[string]polling{
		"a holder":          {holds: true, pause: func(int) time.Duration { return time.Second }},
		"a growing backoff": {pause: func(attempt int) time.Duration { return time.Duration(attempt+1) * pollPause }},
	} {
		got := world.attempts(t)
		world.prepare = func(w *World, _ *Node) { w.SetOversleep(nil) }
		if want := world.attempts(t); !slices.Equal(got, want) {
			t.Errorf("%s makes %d attempts, want %d", name, len(got), len(want))
		}
	}
}

func TestOversleepOfAWaiterWithoutAPause(t *testing.T) {
	const expiry = 33333 * time.Millisecond
	got := polling{after: 1 << 20, expiry: expiry, pause: func(int) time.Duration { return 0 }}.attempts(t)
	if len(got) > 1000+mostSpins || slices.Min(got) < 0 || between(got, expiry, expiry+5*time.Millisecond) < 2 {
		t.Errorf("%d attempts, of which %d fail and %d follow the expiry", len(got), between(got, -pollEnd, 0),
			between(got, expiry, expiry+5*time.Millisecond))
	}
}

func TestOversleepWithoutAPauseBesideAPeriodicTimer(t *testing.T) {
	const period = time.Second
	var ticks []time.Duration
	heartbeat := func(w *World, waiter *Node) {
		process := waiter.Process()
		process.Go("heartbeat", func() {
			for process.Context().Err() == nil {
				process.LibraryClock().Sleep(period)
				ticks = append(ticks, w.Now())
			}
		})
	}
	got := polling{pause: func(int) time.Duration { return 0 }, prepare: heartbeat}.attempts(t)
	if periods := int(pollEnd / period); len(got) > 20*periods || slices.Min(got) < 0 || len(ticks) < periods-1 {
		t.Errorf("%d attempts, of which %d fail, and %d ticks", len(got), between(got, -pollEnd, 0), len(ticks))
	}
}

func TestOversleepLeavesOneWaiterAlone(t *testing.T) {
	const after, firstEnds = 200, 30 * time.Second
	attempts, gaveUp := map[string]int{}, map[string]bool{}
	sent := func(point Point, m *Message) {
		if point == PointSend {
			attempts[m.From().Name()]++
			m.From().Attempted()
		}
	}
	punctual := func() (n int) {
		for _, name := range []string{"c1", "c2", "c3"} {
			n += min(attempts[name]/after, 1)
		}
		return n
	}
	clean(t, Run(t, steady(Config{Taps: []Tap{sent}}), func(w *World) {
		w.NewNode(NodeConfig{Name: "server", Service: &echo{}})
		w.SetOversleep(&Oversleep{
			After: after, OneWaiter: true, Step: pollStep, MayBeLate: func(*Node, any) bool { return true },
			Expiry: func(time.Duration) (time.Duration, bool) { return 0, false },
		})
		for _, name := range []string{"c1", "c2", "c3"} {
			waiter := w.NewNode(NodeConfig{Name: name})
			waiter.SetWaiting(1)
			process := waiter.Process()
			client := process.NewDirectClient(DirectConfig{Address: "server"})
			process.Go("waiter", func() {
				for process.Context().Err() == nil && !gaveUp[name] {
					_, _ = client.Do(process.Context(), "TRY")
					process.LibraryClock().Sleep(pollPause)
				}
			})
		}
		if w.RunUntil(firstEnds, nil); punctual() != 1 {
			t.Errorf("want one waiter with %d attempts: %v", after, attempts)
		}
		gaveUp[w.over.punctual.Name()] = true
		w.over.punctual.SetWaiting(0)
		if w.RunUntil(pollEnd, nil); punctual() != 2 {
			t.Errorf("want another one after the first has ended: %v", attempts)
		}
	}))
}

// Neither the attempts that a wait must make on time nor the usual step apply to an abandoned one.
func TestWaivedWaitOversleepsByItsOwnStep(t *testing.T) {
	const step = 4 * pollStep
	waive := func(_ *World, waiter *Node) { waiter.WaiveAttempts(step) }
	attempts := polling{after: 1000, prepare: waive}.attempts(t)
	if between(attempts, time.Second, step) > 0 || between(attempts, step, step+time.Second) == 0 {
		t.Errorf("attempts at %v, want a pause of %v", attempts, step)
	}
}
