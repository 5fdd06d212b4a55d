package backend

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl/internal/locker"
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
// time at which a script has found that. This needs no INFO. But where INFO shows that nothing was lost since the
// server's start, the lease counts from that start, so that a first use does not wait. A healthy server that has
// replaced another looks the same; servers.go recognizes it.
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
	unreachable   cause = "unreachable" // a Locker without INFO has met a shard that cannot reach the record
	unknownServer cause = "unknown"     // the Locker knows other servers, and this one may have replaced one of them
	serverEvent   cause = "event"       // a server without a record is not healthy
	newRecord     cause = "new record"  // the record has not been complete for a lease
	lostKey       cause = "lost key"    // the record has a hold whose key is gone
)

// report is what a script says beside its result.
type report struct {
	cause cause
	// state is "REPLICATION-ID:record", or "REPLICATION-ID:EVICTIONS" for a server without a record. It is empty if the
	// Locker has listed it.
	state string
	// detail is the server's name in the recovery script, which begins with its run ID. With infoRefused it is the error,
	// with fieldMissing the field, and with unreachable the key.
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
	c.noteMissingInfo(r)
	if r.state != "" && r.cause != unknownServer {
		_, address := c.nodeOf(ctx, r)
		c.servers.add(c.newKnownServer(r, address), nil)
	}
}

// noteMissingInfo keeps the scripts from asking again, since Redis logs each refusal as a violation of the ACL.
func (b *Backend) noteMissingInfo(r report) {
	problem, label, advice := "", "", "check tokens"
	switch r.cause {
	case infoRefused:
		problem, label = "Redis refuses INFO in scripts", "error"
		advice = "allow INFO if the service lets you, or check tokens"
	case fieldMissing:
		problem, label = "the server's INFO lacks a field", "field"
	case unreachable:
		problem, label = "a script cannot reach the record of holds", "key"
	default:
		return
	}
	changed := b.servers.stopIdentifying(r.recorded())
	if !changed {
		return
	}
	events := "a failover or a restart from an old snapshot"
	if !r.recorded() {
		events, advice = "a restart, a failover or an eviction", advice+" and pass WithoutRecoveryWait"
	}
	b.runtime.WarnByDefault(fmt.Sprintf("redislock: %s, so %s can admit a second holder; %s", problem, events, advice),
		label, r.detail)
}

// explainRefusal names the record of holds if an ACL has refused it, since Redis does not say which key it was.
func (b *Backend) explainRefusal(err error) error {
	if goredis.UndeclaredKeyForbidden(err) {
		return fmt.Errorf("the ACL forbids the key %s; let all Lockers of the prefix read and write it: %w",
			b.Prefix+recordSuffix, err)
	}
	return err
}

// errEvicting does not match ErrGracePeriod, so that a job that repeats its try does not do so forever.
var errEvicting = errors.New("the server keeps evicting keys, which can include those of held locks; " +
	"give the locks a server that does not evict, or one that is not in cluster mode")

// refusalFor returns ErrGracePeriod with the time that is left.
func refusalFor(left time.Duration) error {
	left = max(left, time.Millisecond).Round(time.Millisecond)
	return fmt.Errorf("%w; repeat the call when that wait ends, within %v", locker.ErrGracePeriod, left)
}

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
			"or lacks the record of holds", r.blocked)
	case lostKey:
		c.logWait("a free lock waits for its former holder to stop, because Redis has lost its key", r.blocked)
	default:
		return 0, nil
	}
	return r.blocked, refusalFor(r.blocked)
}

// eventRefusal is recoveryRefusal for a server without a record. Once a state has lasted, later scripts grant in it.
func (c *claim) eventRefusal(ctx context.Context, r report) (time.Duration, error) {
	slot, err := c.admit(ctx)
	if err != nil {
		return 0, err
	}
	replaced, found := c.servers.replacedBy(r.process())
	n, err := call(ctx, c.Backend, func(ctx context.Context) ([]int64, error) {
		defer slot.release()
		return c.runRecovery(ctx, c.scripts.recovery, r, replaced)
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
		return left, refusalFor(left)
	}
	c.logWait("free locks wait until Redis has evicted no key for one lease, "+
		"because it is in cluster mode or refuses the record of holds", left)
	if evicting && c.mailbox.signal == nil {
		return 0, errEvicting
	}
	// A call that is shorter than a lease cannot tell whether evictions go on, so the error names the setting.
	return left, fmt.Errorf("%w; the server has evicted keys, and each eviction starts the wait again "+
		"unless maxmemory-policy is noeviction", refusalFor(left))
}

// runRecovery runs the recovery script, or its inspection, for the server of a report; see knownServer.replaced.
func (b *Backend) runRecovery(ctx context.Context, s *goredis.Script, r report, replaced time.Time) ([]int64, error) {
	arguments := []string{r.detail, r.evictions(), goredis.Millis(b.Lease)}
	if !replaced.IsZero() {
		arguments = append(arguments, goredis.Millis(b.runtime.Since(replaced)))
	}
	return s.Numbers(ctx, b.redis, 3, []string{b.Prefix + recoverySuffix}, arguments...)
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
