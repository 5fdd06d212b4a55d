package backend

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// Redis can lose a lock key whose holder is still at work. That holder stops within a lease, so a free lock is not
// granted until then. This is the recovery wait. recovery_scripts.go has its scripts.
//
// The scripts copy each lock key's expiry into the record of holds, and a release removes it. Say c1's key expires at
// 12:00:10 and is evicted at 12:00:02. c2 finds the lock free but recorded, and waits until 12:00:10. The eviction of
// any other key costs nothing.
//
// A record that is missing or comes from another server may lack holds, so each caller waits for its own lease from the
// time at which a script has found that. If the server was never promoted and has evicted nothing, the lease counts
// from its start instead. A healthy server that has replaced another looks the same; servers.go recognizes it.
//
// Where the scripts cannot reach the record, they rely on the server's state in INFO: its replication ID, which a start
// and a promotion change, and its number of evictions. They grant if the server is healthy, or if the Locker lists
// that state as safe, which it does when the state has lasted for a lease. INFO does not say when a promotion or an
// eviction was. So the recovery script, a request of its own, records when any Locker first saw it.

// cause is why a script has made a report, if there is more to it than a state that the Locker has not listed.
type cause string

const (
	infoRefused   cause = "refused"
	fieldMissing  cause = "missing"
	unknownServer cause = "unknown"    // the Locker knows other servers, and this one may have replaced one of them
	serverEvent   cause = "event"      // a server without a record is not healthy
	newRecord     cause = "new record" // the record has not been complete for a lease
	lostKey       cause = "lost key"   // the record has a hold whose key is gone
)

// report is what a script says beside its result.
type report struct {
	cause cause
	// state is "REPLICATION-ID:record", or "REPLICATION-ID:EVICTIONS" for a server without a record. It is empty if the
	// Locker has listed it.
	state string
	// detail is the server's name in the recovery script, which begins with its run ID. With infoRefused it is the error,
	// and with fieldMissing the field.
	detail  string
	blocked time.Duration // for how long the cause keeps a free lock from being granted; 0 if it has prevented nothing
}

func (r report) process() string { return r.detail[:min(len(r.detail), 12)] }
func (r report) recorded() bool  { return strings.HasSuffix(r.state, ":record") }

func (r report) evictions() string {
	_, count, _ := strings.Cut(r.state, ":")
	return count
}

// splitReport takes apart a reply that serverPrelude may have wrapped.
func splitReport(reply any) (result any, r report) {
	fields, _ := reply.([]any)
	if len(fields) != 5 {
		return reply, r
	}
	why, _ := fields[1].(string)
	r.state, _ = fields[2].(string)
	r.detail, _ = fields[3].(string)
	blocked, _ := fields[4].(int64)
	r.cause, r.blocked = cause(why), time.Duration(blocked)*time.Millisecond
	return fields[0], r
}

// noteReport does what a report asks for without a further request.
func (c *claim) noteReport(ctx context.Context, r report) {
	const unprotected = ", so a restart, a failover or an eviction can admit a second holder; "
	switch {
	case r.cause == infoRefused:
		c.giveUpRecovery("redislock: Redis refuses INFO in scripts"+unprotected+
			"allow INFO if the service lets you, or check tokens and pass WithoutRecoveryWait", "error", r.detail)
	case r.cause == fieldMissing:
		c.giveUpRecovery("redislock: the server's INFO lacks a field"+unprotected+
			"check tokens and pass WithoutRecoveryWait", "field", r.detail)
	case r.state != "" && r.cause != unknownServer:
		_, address := c.nodeOf(ctx, r)
		c.servers.add(c.newKnownServer(r, address), nil)
	}
}

// giveUpRecovery keeps the scripts from asking again, since Redis logs each refusal as a violation of the ACL.
func (b *Backend) giveUpRecovery(warning string, args ...any) {
	wasOn := b.servers.turnOff()
	if wasOn {
		b.runtime.WarnByDefault(warning, args...)
	}
}

var (
	// errAfterEviction names the setting, since a call that is shorter than a lease cannot tell whether evictions go on.
	errAfterEviction = fmt.Errorf("%w; the server has evicted keys, and each eviction starts that period again "+
		"unless maxmemory-policy is noeviction", ErrGracePeriod)
	// errEvicting does not match ErrTaken, so that a job that tries once does not skip all its runs without an error.
	errEvicting = errors.New("the server keeps evicting keys, which can include those of held locks; " +
		"give the locks a server that does not evict, or one that is not in cluster mode")
)

// recoveryRefusal makes the requests that a report asks for. It returns nil if the caller may ask again at once, and
// otherwise the reason and the time that is left.
func (c *claim) recoveryRefusal(ctx context.Context, r report) (time.Duration, error) {
	switch r.cause {
	case unknownServer:
		return 0, c.meetServer(ctx, r)
	case serverEvent:
		return c.eventRefusal(ctx, r)
	case newRecord:
		c.logWait("free locks wait for one lease, because Redis has started, been promoted or replaced, "+
			"or may have evicted the record of holds", r.blocked)
	case lostKey:
		c.logWait("a free lock waits for its former holder to stop, because Redis has lost its key", r.blocked)
	default:
		return 0, nil
	}
	return r.blocked, ErrGracePeriod
}

// eventRefusal is recoveryRefusal for a server without a record. Once a state has lasted, later scripts grant in it.
func (c *claim) eventRefusal(ctx context.Context, r report) (time.Duration, error) {
	slot, err := c.admit(ctx)
	if err != nil {
		return 0, err
	}
	keys, arguments := []string{c.Prefix + recoverySuffix}, []string{r.detail, r.evictions(), goredis.Millis(c.Lease)}
	replaced, found := c.servers.replacedBy(r.process())
	if !replaced.IsZero() {
		arguments = append(arguments, goredis.Millis(c.runtime.Since(replaced)))
	}
	n, err := call(ctx, c.Backend, func(ctx context.Context) ([]int64, error) {
		defer slot.release()
		return c.scripts.recovery.Numbers(ctx, c.redis, 3, keys, arguments...)
	}, nil)
	if err != nil && !replaced.IsZero() && c.hasOutlastedLease(found) { // an ACL may forbid the hash too
		c.servers.markSafe(r.process(), "", replaced)
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	left, evicting := time.Duration(n[0])*time.Millisecond, n[1] == 1
	switch {
	case left <= 0:
		c.servers.markSafe(r.process(), r.state, replaced)
		return 0, nil
	case r.evictions() == "0":
		c.logWait("free locks wait for one lease, because Redis has started, been promoted or replaced", left)
		return left, ErrGracePeriod
	}
	c.logWait("free locks wait until Redis has evicted no key for one lease, "+
		"because it is in cluster mode or refuses the record of holds", left)
	if evicting && c.mailbox.signal == nil {
		return 0, errEvicting
	}
	return left, errAfterEviction
}

// logWait logs a wait, unless the one that was logged before is still running.
func (c *claim) logWait(message string, left time.Duration) {
	now := c.runtime.Clock.Now()
	logged := c.loggedWait.Load()
	if logged != nil && now.Before(*logged) {
		return
	}
	first := c.loggedWait.CompareAndSwap(logged, new(now.Add(left+goredis.ExpiryPrecision)))
	if first {
		c.runtime.WarnByDefault(message, "lock", c.name, "wait", left)
	}
}
