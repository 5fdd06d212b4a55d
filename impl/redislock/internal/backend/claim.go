package backend

import (
	"context"
	"encoding/hex"
	"errors"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// claim is one call of Acquire, and the hold that it may lead to.
type claim struct {
	*Backend
	name, key, id string
	head          [10]any // how the commands of the acquire and release scripts begin

	mailbox mailbox // empty for a call that does not wait
	// lastTurn is the last moment at which the lock would reach the caller before its timeout. Zero is none.
	lastTurn time.Time

	failingSince time.Time // when the first of its latest attempts failed; zero after a refusal

	attempts int64
	sent     time.Time     // when the latest attempt was sent
	took     time.Duration // the round trip of the latest refusal
	queued   bool          // an attempt may have left a place
	refused  bool          // Redis has answered an attempt with a refusal

	// unusedValue is that of the latest lock key with which the claim has failed to enter; see ledgerAcquireScript.
	unusedValue string

	// inDoubt is set once an attempt may still be on its way: it has failed, or the client has resent it. The claim
	// may then have the lock without knowing it.
	inDoubt atomic.Bool
	ended   atomic.Bool

	leftover leftover
}

// position is what a refused attempt has learned; see AcquireScript.
type position struct {
	ttl  time.Duration
	rank int64
	poll bool
	wait time.Duration // what is left of a recovery wait, at most
}

var errKeyGone = errors.New("its key on Redis is gone or has another owner")

func (b *Backend) newClaim(name string) *claim {
	keys, id := Keys(b.lockKey(name)), b.newCallID()
	return &claim{
		Backend: b, name: name, key: keys[0], id: id,
		head: [...]any{"EVALSHA", nil, "5", keys[0], keys[1], keys[2], keys[3], keys[4], id, b.retentionArg},
	}
}

// newCallID has a random part, because the clones of a process snapshot share the Locker's ID and its serial number.
func (b *Backend) newCallID() string {
	id := strconv.AppendInt(append(make([]byte, 0, 128), b.id...), b.serial.Add(1), 36)
	var draw [8]byte
	_, _ = b.random.Read(draw[:]) // crypto/rand never fails
	id = hex.AppendEncode(id, draw[:])
	return string(append(id, b.signature...))
}

// finish ends a claim's attempts. After an error it removes what they may have left.
func (c *claim) finish(err error) {
	if err != nil && (c.queued || c.inDoubt.Load()) {
		c.cleanUp(c)
	} else {
		c.wakeups.remove(c.id)
	}
}

// scriptReply is the reply to the acquire or release script.
type scriptReply struct {
	value    any
	report   report
	resent   bool // the script may have run before, and may run again
	returned bool // false if the request was abandoned
}

// send runs the acquire or release script. The client does not resend it after ctx has ended.
func (c *claim) send(ctx context.Context, s *goredis.Script, args ...any) (scriptReply, error) {
	command := append(make([]any, 0, len(c.head)+3+len(args)), c.head[:]...)
	if c.ledger != "" {
		command[2] = "6"
		command = slices.Insert(command, 8, any(c.ledger)) // after the five keys
	}
	server := goredis.ResendWatcher{Client: c.redis}
	reply, err := s.Send(ctx, &server, append(append(command, args...), c.prefixArg, c.servers.argument()))
	if c.ledger != "" && goredis.Replied(err, "CROSSSLOT") {
		err = goredis.ErrGraceOnCluster
	}
	reply, report := splitReport(reply)
	c.noteReport(ctx, report)
	return scriptReply{value: reply, report: report, resent: server.Resent, returned: true}, c.explainRefusal(err)
}

// attempt asks for the lock once, and again if it has met a new server or a recovery wait is over. A refusal is
// ErrTaken or ErrGracePeriod, and with wait it keeps a place in the queue.
func (c *claim) attempt(ctx context.Context, wait bool) (*locker.Grant, position, error) {
	reply, err := c.ask(ctx, wait)
	if err != nil {
		return nil, position{}, err
	}
	if token, granted := reply.value.(int64); granted {
		grant, err := c.accept(ctx, token, c.Lease)
		return grant, position{}, err
	}
	n, err := goredis.Integers(c.scripts.acquire.Name, reply.value, 3)
	if err != nil {
		return nil, position{}, err
	}
	c.took, c.refused = c.runtime.Clock.Since(c.sent), true
	c.noteRoundTrip(c.took)
	at := position{time.Duration(n[0]) * time.Millisecond, n[1], n[2] == 1, reply.report.blocked}
	if reply.report.blocked == 0 || at.rank > 0 { // the first waiter keeps the time for the others
		// This starts the wait. If it fails, the refusal stands, and the next script reports the server again.
		if reply.report.cause == unknownServer || reply.report.cause == serverEvent && at.rank == 0 {
			_, _ = c.recoveryRefusal(ctx, reply.report)
		}
		return nil, at, locker.ErrTaken
	}
	at.ttl, err = c.recoveryRefusal(ctx, reply.report)
	if err != nil {
		return nil, at, err
	}
	return c.attempt(ctx, wait)
}

// ask sends the request of an attempt, unless the caller's time runs out before a connection is free.
func (c *claim) ask(ctx context.Context, wait bool) (scriptReply, error) {
	slot, err := c.admit(ctx)
	if err != nil {
		return scriptReply{}, err
	}
	if slot.delayed && c.tooLate() {
		slot.release()
		return scriptReply{}, errBacklog
	}
	var place time.Duration
	if wait {
		place, c.queued = c.placeTTL(), true
	}
	c.attempts, c.sent = c.attempts+1, c.runtime.Clock.Now()
	number, unused := strconv.FormatInt(c.attempts, 10), c.unusedValue
	reply, err := call(ctx, c.Backend, func(ctx context.Context) (scriptReply, error) {
		defer slot.release() // only now, since an abandoned request keeps its connection
		if c.ledger != "" {
			return c.send(ctx, c.scripts.acquire, c.leaseArg, goredis.Millis(place), c.offerArg, number, unused)
		}
		return c.send(ctx, c.scripts.acquire, c.leaseArg, goredis.Millis(place), c.offerArg, number)
	}, c.undoLateGrant)
	if !reply.returned {
		c.leftovers.pin(c) // until undoLateGrant
	}
	if err != nil || reply.resent {
		c.inDoubt.Store(true)
	}
	if err == nil {
		c.admission.answered.Store(true)
	}
	return reply, err
}

// undoLateGrant frees a lock that an abandoned attempt has won in spite of the cleanup, whose tombstone can be dropped.
func (c *claim) undoLateGrant(reply scriptReply, _ error) {
	defer c.leftovers.unpin(c)
	if _, granted := reply.value.(int64); granted && c.ended.Load() {
		c.leftovers.awaitRelease(c.runtime.Context, c)
		c.cleanUp(c)
	}
}

// accept makes a grant of a key that got the given TTL at or after the latest attempt.
func (c *claim) accept(ctx context.Context, token int64, ttl time.Duration) (*locker.Grant, error) {
	since := c.sent
	if c.Replicas > 0 || c.Grace > 0 {
		since, ttl = c.runtime.Clock.Now(), c.Lease
		if err := c.confirm(c, ctx, token, c.Replicas); err != nil {
			c.inDoubt.Store(true)
			return nil, err
		}
	}
	h := &heldKey{claim: c, token: token}
	h.grant = c.runtime.NewGrant(token, c.deadline(since, ttl), h.free)
	h.grant.Observe(h)
	c.renewals.add(h, since, ttl)
	return h.grant, nil
}

// confirmOnReplicas renews a new key and waits for the replicas. Replication keeps the order of writes, so a replica
// that has this renewal has the grant and its token.
func (c *claim) confirmOnReplicas(ctx context.Context, token int64, replicas int) error {
	return renewalError(c.runNow(ctx, c.scripts.renew, token, replicas))
}

// runNow sends a script that renews the key, and waits for its reply and for the replicas.
func (c *claim) runNow(ctx context.Context, s *goredis.Script, token int64, replicas int) (any, error) {
	type result struct {
		reply any
		err   error
	}
	return call(ctx, c.Backend, func(ctx context.Context) (any, error) {
		results := make(chan result, 1)
		command := c.renewal(s, token, func(reply any, err error) { results <- result{reply, err} })
		c.renewals.sender.send(ctx, []keyCommand{command}, replicas)
		r := <-results
		return r.reply, r.err
	}, nil)
}

// renewal returns the command that gives the key a whole lease. It is sent in full, so it needs no second round trip on
// a server that has just started or been promoted.
func (c *claim) renewal(s *goredis.Script, token int64, done func(reply any, err error)) keyCommand {
	command := keyCommand{
		script: s.Source, key: c.key, ledger: c.ledger, value: c.value(token), ttl: c.leaseArg, done: done,
	}
	if c.servers.keepRecord() {
		command.script, command.record = recordingRenewal(s.Source), c.Prefix+recordSuffix
	}
	return command
}

// value is what the lock key contains while the claim has it.
func (c *claim) value(token int64) string { return c.id + " " + strconv.FormatInt(token, 10) }

// renewalError interprets the result of a renewal.
func renewalError(reply any, err error) error {
	if err != nil {
		return err
	}
	numbers, err := goredis.Integers("the renewal script", reply, 1)
	if err == nil && numbers[0] == 0 {
		return errKeyGone
	} else if err == nil && numbers[0] < 0 {
		return errKeyUnseen
	}
	return err
}

// release removes the claim as holder or waiter. It reports whether the claim certainly did not hold the lock.
func (c *claim) release(ctx context.Context) (gone bool, err error) {
	c.ended.Store(true)
	var tombstone any = "0"
	if c.inDoubt.Load() {
		tombstone = "1"
	}
	var reply scriptReply
	if c.prompt() { // ctx ends only with the Locker, so this request needs no goroutine of its own
		ctx, cancel := impl.WithTimeout(ctx, c.runtime.Clock, c.timeout)
		defer cancel()
		reply, err = c.send(ctx, c.scripts.release, tombstone)
	} else {
		reply, err = call(ctx, c.Backend, func(ctx context.Context) (scriptReply, error) {
			return c.send(ctx, c.scripts.release, tombstone)
		}, nil)
	}
	if reply.report.blocked > 0 {
		// A Locker that gets all its holds by handoff would otherwise never learn that it may hand off too.
		c.runtime.Go(func() { _, _ = c.recoveryRefusal(c.runtime.Context, reply.report) })
	}
	return err == nil && reply.value == int64(0) && !reply.resent, err
}

// heldKey is a claim that has the lock.
type heldKey struct {
	*claim
	token    int64
	grant    *locker.Grant
	released bool // an earlier release may have deleted the key
	schedule
}

// ReleaseBegun implements locker.ReleaseObserver.
func (h *heldKey) ReleaseBegun(held bool) {
	if held {
		h.leftovers.beginRelease(h.claim)
	} else {
		h.leftovers.addFailed(h.claim)
	}
}

// ReleaseReturns implements locker.ReleaseObserver.
func (h *heldKey) ReleaseReturns() { h.leftovers.addReleased(h.claim) }

// free implements locker.Free.
func (h *heldKey) free(ctx context.Context) (retry bool, err error) {
	defer func() {
		h.leftovers.endFirstRelease(h.claim)
		if !retry {
			h.leftovers.unpin(h.claim)
		}
	}()
	gone, err := h.release(ctx)
	left := h.runtime.Until(h.grant.Deadline())
	if gone && !h.released && left > 0 { // later, the key may have expired after the work was done
		return false, locker.Lost(errKeyGone)
	}
	h.released = true
	// An unanswered renewal can have extended the key by a lease beyond the deadline.
	return err != nil && left > -h.Lease && !errors.Is(err, redis.ErrClosed), err
}
