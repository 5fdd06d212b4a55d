package redislock

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// Repaired is a reentrant lock with the record and the calls of [GetSet] and without its faults, as far as a lease on
// one Redis server can be without. It wants Redis 5 or later, and in a cluster a name with a hash tag, as in "{job}".
//
// A handle is one owner, and cannot tell goroutines apart: any goroutine that calls Lock during a hold re-enters. Use a
// [Locker] for goroutines that must exclude each other.
//
// What it does differently:
//
//   - Every transition is one script: nothing happens between looking and writing, and a refused attempt writes
//     nothing.
//   - A hold has an id of its own, kept beside the record under NAME:hold. Who merely has the same identity, or finds a
//     record that an attempt of its own left behind, is not the holder. A hold thus belongs to one handle.
//   - A handle counts its levels itself and writes the count as a value, so a transition sent twice does no harm. An
//     inner Unlock gives up its level and returns nil even if the server cannot be told.
//   - After a success the deadline is checked, on the monotonic clock and from before the request. A hold whose
//     deadline has passed cannot be entered again; it has to be unlocked, level by level, each with impl.ErrLost.
//   - Loss is told by Lost and by Unlock.
//   - Each hold has a fencing token from the counter NAME:token, equal for all of its levels. The counter stays for
//     good: removing it would make tokens go back.
//   - When an acquisition or the last unlock has an unknown result, the handle goes on sending the release in the
//     background until it is answered or the lease is over, so that the leftover does not block others. (A request
//     that the network delivers after its own release still blocks them for one lease.) The caller gets the error.
//   - Deadlines are written and judged by the clock of the Redis machine, which no unlock needs. All keys but the
//     counter have a TTL of the deadline and one lease more.
//
// What no lease can do: a holder that is paused past its deadline learns of it when it wakes, after the harm. Only a
// resource that checks tokens is safe from it. And a lease is as good as the clock that ends it: when the clock of the
// Redis machine steps forward, holds end early by that much, as the TTL of any key does; when it steps back, records
// of dead holders stay for that much longer, at most until their TTL ends them.
type Repaired struct {
	*leased
	scripts *repairedScripts
	keys    []string
	tail    string
	level   int64 // levels of the hold; the server's count is only for display
}

func repairedEntry() impl.Entry {
	return impl.Entry{
		Name:       "redis/getset-repaired",
		Backend:    "redis",
		About:      "the GETSET lock's value format and API, with atomic scripts, validity checks and fencing tokens",
		Guarantees: impl.Guarantees{Reentrant: true, Fenced: true, Leased: true, NotifiesLoss: true},
		Knobs:      append([]impl.Knob{tokensKnob}, leaseKnobs...),
		Ablations:  repairedAblations,
		New:        func(env impl.Environment, s impl.Settings) (impl.Lock, error) { return NewRepaired(env, s) },
	}
}

// NewRepaired makes a handle on the repaired lock. It connects nothing yet.
func NewRepaired(env impl.Environment, settings impl.Settings) (*Repaired, error) {
	base, knobs, err := makeLeased(repairedEntry(), env, settings)
	if err != nil {
		return nil, err
	}
	l := &Repaired{
		leased: base, tail: recordTail(settings.Owner),
		scripts: composeScripts(base.off, knobs.Choice("tokens", "counter", "clock") == "clock"),
		keys:    []string{settings.Name, settings.Name + ":hold", settings.Name + ":token"},
	}
	l.leased.attempt, l.leased.reenter, l.leased.free = l.attempt, l.reenter, l.free
	return l, knobs.Err()
}

// reenter adds a level to the hold.
func (l *Repaired) reenter(ctx context.Context) (bool, error) {
	if !l.hold.Valid() {
		if l.off(reentryAfterLoss) {
			l.drop()
			return false, nil
		}
		return false, l.explain("lock", impl.ErrLost)
	}
	asked := l.clock.Now()
	reply, err := l.update(ctx, l.scripts.enter, 2, l.hold.id, l.level+1)
	if err != nil {
		return false, l.explain("lock", err)
	}
	if reply[0] == 0 {
		l.hold.Lose()
		return false, l.explain("lock", impl.ErrLost)
	}
	if !l.hold.Extend(l.checkedDeadline(asked, time.Duration(reply[1])*time.Millisecond), 0) {
		return false, l.explain("lock", impl.ErrLost)
	}
	l.level++
	return true, nil
}

// attempt tries once to begin a hold of the given id.
func (l *Repaired) attempt(ctx context.Context, id string) (outcome, time.Duration, error) {
	asked := l.clock.Now()
	l.level = 1 // if it is granted
	return l.acquire(ctx, id, asked, func() ([]int64, error) { return l.ask(ctx, id) })
}

// ask sends the request for a hold and returns {granted, token, milliseconds left of the lease that stands now}.
func (l *Repaired) ask(ctx context.Context, id string) ([]int64, error) {
	if !l.off(loserWrites) {
		return l.call(ctx, l.scripts.acquire, 3, id, 1)
	}
	state, err := l.call(ctx, l.scripts.inspect, 4, id, 0)
	if err != nil {
		return nil, err
	}
	if live, mine := state[0], state[1]; live == 1 {
		return []int64{mine, state[2], state[3]}, nil
	}
	return l.call(ctx, l.scripts.take, 3, id, 1)
}

// Unlock gives up one level. impl.ErrNotOwner means that this handle holds nothing; impl.ErrLost that the hold had
// ended before, and that this level is given up nevertheless. Only the last level can have another error. Its
// release is then sent on in the background, and Unlock may be called again.
func (l *Repaired) Unlock(ctx context.Context) error { return l.leave(ctx, l.unlock) }

func (l *Repaired) unlock(ctx context.Context) error {
	switch {
	case l.hold == nil:
		return l.freeAgain(ctx)
	case !l.hold.Valid():
		return l.unlockLost(ctx)
	case l.level > 1:
		return l.lower(ctx)
	default:
		return l.unlockLast(ctx)
	}
}

// lower gives up an inner level. It hides a failed request: some callers repeat an Unlock after an error and some do
// not, so the hold count would be wrong for one kind.
func (l *Repaired) lower(ctx context.Context) error {
	reply, err := l.update(ctx, l.scripts.lower, 1, l.hold.id, l.level-1)
	if err != nil && (l.off(failedUnlockKeepsLevel) || l.off(relativeCount)) {
		return l.explain("unlock", err)
	}
	l.level--
	if err == nil && reply[0] == 0 {
		l.hold.Lose()
		return l.reportLoss()
	}
	return nil
}

// unlockLast gives up the last level.
func (l *Repaired) unlockLast(ctx context.Context) error {
	stood, err := l.release(ctx)
	if err != nil {
		return l.explain("unlock", err)
	}
	if !stood {
		return l.reportLoss()
	}
	return nil
}

// unlockLost gives up one level of a hold that is over. With the last one the record is removed, in case it is still
// there: the server's deadline is a little later than the own.
func (l *Repaired) unlockLost(ctx context.Context) error {
	l.level--
	if l.level > 0 {
		return l.reportLoss()
	}
	id := l.hold.id
	l.drop()
	_, err := l.free(ctx, id)
	if err != nil {
		l.clean(id)
	}
	return errors.Join(l.reportLoss(), err)
}

// free sends the release of a hold and reports whether it was alive.
func (l *Repaired) free(ctx context.Context, id string) (bool, error) {
	reply, err := l.update(ctx, l.scripts.release, 1, id, 0)
	return err == nil && reply[0] == 1, err
}

// Token returns the fencing token of the current hold, 0 when nothing is held.
func (l *Repaired) Token() int64 {
	if l.hold == nil {
		return 0
	}
	return l.hold.token
}

// update is a call that ends with ctx.
func (l *Repaired) update(ctx context.Context, s *goredis.Script, n int, id string, level int64) ([]int64, error) {
	return interruptible(ctx, l.leased, func() ([]int64, error) { return l.call(ctx, s, n, id, level) }, nil)
}

// call runs one of the scripts for the hold id; n is how many numbers it answers.
func (l *Repaired) call(ctx context.Context, s *goredis.Script, n int, id string, level int64) ([]int64, error) {
	args := []string{id, l.tail, goredis.Millis(l.lease), strconv.FormatInt(level, 10)}
	if l.off(expiryByClientClock) {
		args = append(args, strconv.FormatInt(l.clock.Now().UnixMilli(), 10))
	}
	server := l.redis
	if s == l.scripts.release {
		server = l.releasing(server)
	}
	return s.Numbers(ctx, server, n, l.keys, args...)
}

// reportLoss is what Unlock returns for a hold that had ended.
func (l *Repaired) reportLoss() error {
	if l.off(noLossReport) {
		return nil
	}
	return l.explain("unlock", impl.ErrLost)
}
