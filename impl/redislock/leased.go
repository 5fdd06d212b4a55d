package redislock

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/polling"
	"github.com/picklock-dev/picklock/impl/lease"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// leasePolling is how every leased lock here waits by default.
var leasePolling = polling.Options{
	Retry: "10ms", RetryMax: "160ms", Jitter: "50%", Shortest: time.Millisecond, Longest: time.Hour,
}

// leaseKnobs are the knobs of every leased lock here.
var leaseKnobs = append(leasePolling.Knobs(), impl.Knob{
	Name: "drift", Default: "10000", About: "the clock drift allowance, in parts per million of the lease",
})

// tokensKnob is the knob of the fenced locks. Handles with either value can share a lock.
var tokensKnob = impl.Knob{
	Name: "tokens", Default: "clock",
	About: "clock: at least the server's time in microseconds; counter: 1, 2, 3, ..., which repeat after lost data",
}

var (
	errSharedHandle = errors.New("another goroutine is using this handle; give each its own, or share a Locker")
	errTooLate      = errors.New("the lock was granted too late to use; take a longer lease")
	errCounterName  = errors.New("the key is the token counter of another lock; take a name that does not end in :token")
)

// leased is what the leased locks here have in common: their clock, how they wait, and the hold of one owner. Each says
// by functions what it does in its own way.
type leased struct {
	redis     impl.Redis
	clock     clockwork.Clock
	random    io.Reader
	start     func(func())
	machine   context.Context // ends when a simulated machine crashes
	name      string
	owner     impl.Owner
	lease     time.Duration
	allowance time.Duration // how much earlier than the lease an owner takes its hold as over
	polling   polling.Policy
	off       func(ablation string) bool

	attempt attempt
	seek    func(ctx context.Context, limited bool, wait time.Duration) (bool, error) // poll, or what does more than that
	// rest passes the time between two attempts and reports whether another one is due, see idle.
	rest func(ctx context.Context, pause, hint time.Duration, end time.Time) (bool, error)
	// reenter is what a lock call by the holder comes to: one more level, an error, or neither, if the hold is forgotten.
	reenter func(ctx context.Context) (bool, error)
	// free has the server end a hold, and reports whether it was there. It is nil where several servers keep the lock.
	free func(ctx context.Context, id string) (bool, error)

	hold    *hold         // nil while nothing is held
	renewal *renewal      // of the hold; nil = there is none
	busy    chan struct{} // has one slot, which a call takes
	// leaving is the id of a hold whose last Unlock had an unknown result, for the Unlock that repeats it.
	leaving string
}

// hold is a hold with the id that names it on the server.
type hold struct {
	*lease.Hold
	id    string
	token int64
}

// makeLeased makes a lock that is not reentrant and asks again and again. Its attempt is to be set.
func makeLeased(entry impl.Entry, env impl.Environment, settings impl.Settings) (*leased, *impl.KnobReader, error) {
	if err := checkSettings(entry, env, settings); err != nil {
		return nil, nil, err
	}
	policy, err := leasePolling.Read(entry, env, settings)
	if err != nil {
		return nil, nil, err
	}
	knobs := entry.ReadKnobs(settings)
	l := &leased{
		redis: env.Redis, clock: env.Clock, random: env.Random, start: env.Go, name: settings.Name, owner: settings.Owner,
		machine: cmp.Or(env.Context, context.Background()), busy: make(chan struct{}, 1),
		lease:   settings.Lease.Truncate(time.Millisecond), // the server's unit
		polling: policy,
		off:     func(ablation string) bool { return slices.Contains(settings.Ablations, ablation) },
	}
	l.seek, l.rest, l.reenter = l.poll, l.idle, l.refuseHolder
	drift := knobs.Integer("drift", 0, 999_999)
	l.allowance = l.lease/1_000_000*time.Duration(drift) + goredis.ExpiryPrecision
	if err := knobs.Err(); err != nil {
		return nil, nil, err
	}
	if l.lease <= l.allowance {
		return nil, nil, fmt.Errorf("%s: of a lease of %v, %v are kept back for the clocks and nothing is left; "+
			"take a longer lease", entry.Name, settings.Lease, l.allowance)
	}
	return l, knobs, nil
}

// Lock blocks until the lock is held, ctx ends, or an error leaves the outcome unknown.
func (l *leased) Lock(ctx context.Context) error {
	_, err := l.enter(ctx, func() (bool, error) { return l.seek(ctx, false, 0) })
	return err
}

// TryLockFor keeps trying for wait on the machine's monotonic clock, with at least one attempt. An attempt that is
// under way when wait is over is brought to its end. The holder of a lock that is not reentrant is refused at once.
func (l *leased) TryLockFor(ctx context.Context, wait time.Duration) (bool, error) {
	return unlessHeld(l.enter(ctx, func() (bool, error) { return l.seek(ctx, true, wait) }))
}

// TryLock makes one attempt. The holder of a lock that is not reentrant is refused without one.
func (l *leased) TryLock(ctx context.Context) (bool, error) {
	return unlessHeld(l.enter(ctx, func() (bool, error) {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		id, err := lease.NewID(l.random)
		if err != nil {
			return false, err
		}
		came, _, err := l.attempt(ctx, id)
		return came == granted, err
	}))
}

// unlessHeld makes a refusal of the error that a try by the holder comes to.
func unlessHeld(entered bool, err error) (bool, error) {
	if errors.Is(err, impl.ErrHeld) {
		return false, nil
	}
	return entered, err
}

// enter begins a hold by seek, unless there is one to enter again.
func (l *leased) enter(ctx context.Context, seek func() (bool, error)) (bool, error) {
	if !l.occupy() {
		return false, l.explain("lock", errSharedHandle)
	}
	defer func() { <-l.busy }()
	if l.hold != nil {
		if entered, err := l.reenter(ctx); entered || err != nil {
			return entered, err
		}
	}
	return seek()
}

func (l *leased) occupy() bool {
	select {
	case l.busy <- struct{}{}:
		return true
	default:
		return false
	}
}

// leave runs unlock. It waits for another goroutine's call, so that a misuse of the handle cannot fail a release.
func (l *leased) leave(ctx context.Context, unlock func(context.Context) error) error {
	if !l.occupy() {
		// ranked: only a shared handle gets here, and either result is right
		select {
		case l.busy <- struct{}{}:
		case <-ctx.Done():
			return l.explain("unlock", errSharedHandle)
		}
	}
	defer func() { <-l.busy }()
	return unlock(ctx)
}

// refuseHolder is the reenter of a lock that is not reentrant: impl.ErrHeld while the hold is good, impl.ErrLost once
// it is over and waits for its Unlock.
func (l *leased) refuseHolder(context.Context) (bool, error) {
	if l.hold.Valid() {
		return false, l.explain("lock", impl.ErrHeld)
	}
	return false, l.explain("lock", impl.ErrLost)
}

// Deadline returns when the current hold must be taken as over, the zero time when nothing is held. Renewal moves it.
func (l *leased) Deadline() time.Time {
	if l.hold == nil {
		return time.Time{}
	}
	return l.hold.Deadline()
}

// Lost returns the channel that is closed when the current hold ends by itself, nil when nothing is held. Ask for it
// in the goroutine that uses the handle; the channel may then be watched by any.
func (l *leased) Lost() <-chan struct{} {
	if l.hold == nil {
		return nil
	}
	return l.hold.Lost()
}

// explain adds what was tried to an error; nil stays nil.
func (l *leased) explain(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("redislock: %s %q by %v: %w", what, l.name, l.owner, err)
}

// drop forgets the hold and stops its renewal.
func (l *leased) drop() {
	l.hold.GiveUp()
	if l.renewal != nil && !l.off(renewalNeverStopped) {
		l.renewal.stop()
	}
	l.hold, l.renewal = nil, nil
}

// renew calls extend, which reports its success, in the background until the hold ends.
func (l *leased) renew(asked time.Time, extend func(*hold) bool) {
	h, endless := l.hold, l.off(renewalNeverStopped)
	l.renewal = &renewal{clock: l.clock, lease: l.lease, once: l.off(renewalNotRetried)}
	l.renewal.start(asked, func() bool { return l.machine.Err() == nil && (endless || h.Valid()) },
		func(time.Time) bool { return extend(h) || endless })
}

// acquire is an attempt on one server. The request returns {granted, token, milliseconds left of the current lease}.
func (l *leased) acquire(ctx context.Context, id string, asked time.Time, request func() ([]int64, error)) (
	outcome, time.Duration, error,
) {
	answer, err := interruptible(ctx, l, request, func([]int64) { l.clean(id) })
	if err != nil {
		if !refused(err) {
			l.clean(id)
		}
		if goredis.Replied(err, "TRYAGAIN", "CLUSTERDOWN") {
			return withdrawn, 0, l.explain("lock", err)
		}
		return denied, 0, l.explain("lock", err)
	}
	rest := time.Duration(answer[2]) * time.Millisecond
	if answer[0] == 0 {
		if rest < 0 && strings.HasSuffix(l.name, ":token") {
			return denied, 0, l.explain("lock", errCounterName)
		}
		return denied, rest + time.Millisecond, nil // a record lives through its last millisecond
	}
	deadline := l.checkedDeadline(asked, rest)
	if l.clock.Until(deadline) <= 0 {
		if _, err := l.free(ctx, id); err != nil {
			l.clean(id)
		}
		return withdrawn, 0, l.explain("lock", errTooLate)
	}
	l.hold, l.leaving = &hold{lease.Begin(l.clock, deadline, l.off(noLossReport)), id, answer[1]}, ""
	return granted, 0, nil
}

// release ends the hold on one server. Whatever the server replies, the hold is not renewed again.
func (l *leased) release(ctx context.Context) (stood bool, err error) {
	id := l.hold.id
	stood, err = l.free(ctx, id)
	if goredis.ErrorReply(err) != "" && l.off(refusedUnlockKeepsHold) {
		return false, err
	}
	if l.drop(); err != nil {
		l.leaving = id
		l.clean(id)
	}
	return stood, err
}

// freeAgain repeats a release whose result was unknown. The hold was good when the first was sent, and the section
// ended there, so any answer will do.
func (l *leased) freeAgain(ctx context.Context) error {
	if l.leaving == "" {
		return l.explain("unlock", impl.ErrNotOwner)
	}
	if _, err := l.free(ctx, l.leaving); err != nil {
		return l.explain("unlock", err)
	}
	l.leaving = ""
	return nil
}

// clean sends the release of a hold until it is answered.
func (l *leased) clean(id string) {
	if l.off(noCleanupAfterUnknown) {
		return
	}
	l.insist(func(ctx context.Context) error {
		_, err := l.free(ctx, id)
		return err
	})
}

// deadline is when an owner has to take a hold as over: what the server granted, counted from before the request,
// less the allowance.
func (l *leased) deadline(asked time.Time, granted time.Duration) time.Time {
	return asked.Add(min(granted, l.lease) - l.allowance)
}

// checkedDeadline is deadline, unless that safeguard is off.
func (l *leased) checkedDeadline(asked time.Time, granted time.Duration) time.Time {
	if l.off(noValidityCheck) {
		return l.clock.Now().Add(l.lease)
	}
	return l.deadline(asked, granted)
}

// outcome is the result of an attempt that was answered.
type outcome int

const (
	denied  outcome = iota // somebody else holds the lock
	granted                // it is ours
	// withdrawn is an attempt that is being undone. A waiting call goes on, and reports the error only if it gives up.
	withdrawn
)

// attempt tries once to begin a hold of the given id. With denied, hint is how long the rival's lease still runs, 0
// where that is not known.
type attempt func(ctx context.Context, id string) (came outcome, hint time.Duration, err error)

// poll repeats attempts until one is granted or fails, ctx ends or, with limited, wait is over; then it asks once more.
func (l *leased) poll(ctx context.Context, limited bool, wait time.Duration) (bool, error) {
	end := impl.End(l.clock, limited, wait)
	var id string
	var last error // of the previous attempt
	for pause := l.polling.First; ; pause = l.polling.After(pause) {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		var err error
		if id == "" {
			if id, err = lease.NewID(l.random); err != nil {
				return false, err
			}
		}
		came, hint, err := l.attempt(ctx, id)
		if came != granted && last != nil && ctx.Err() != nil {
			return false, fmt.Errorf("%w; last error: %w", ctx.Err(), last)
		}
		if last = err; came == granted || err != nil && came != withdrawn {
			return came == granted, err
		}
		if came == withdrawn {
			id = "" // a release of that id may still be under way, and would end the next hold of the same id
		}
		switch due, ended := l.rest(ctx, pause, hint, end); {
		case ended != nil && err != nil:
			return false, fmt.Errorf("%w; last error: %w", ended, err)
		case ended != nil || !due:
			return false, cmp.Or(ended, err)
		}
	}
}

// idle is the rest of who asks again and again.
func (l *leased) idle(ctx context.Context, pause, hint time.Duration, end time.Time) (bool, error) {
	rest, err := l.shorten(pause, hint)
	if err != nil {
		return false, err
	}
	return impl.Rest(ctx, l.clock, rest, end)
}

// shorten applies the jitter to a pause. The result does not outlast the rival's lease, if that is known.
func (l *leased) shorten(pause, hint time.Duration) (time.Duration, error) {
	pause, err := l.polling.Draw(pause)
	if hint > 0 {
		pause = min(pause, hint)
	}
	return pause, l.explain("lock", err)
}

// insist sends something that must reach the server, in the background and apart from any caller's context, until it
// is answered or the lease that it is about is over anyway.
func (l *leased) insist(send func(ctx context.Context) error) {
	l.start(func() { l.repeatUntilAnswered(l.clock.Now(), send) })
}

func (l *leased) repeatUntilAnswered(started time.Time, send func(ctx context.Context) error) {
	for pause := l.polling.First; ; pause = l.polling.After(pause) {
		if send(context.Background()) == nil || l.clock.Since(started) >= l.lease {
			return
		}
		l.clock.Sleep(pause)
	}
}
