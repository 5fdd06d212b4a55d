package backend

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// A server that has replaced another can be old and healthy, and still lack all keys. So a Locker remembers its
// servers, and a script grants nothing on an unknown one unless it is the Locker's first.
//
// An unknown server may also be a further shard, even behind a client for one server, if that leads to a proxy. So the
// Locker remembers one lock key of each server, and asks who has that key now. Say A had the key "{a}", and B answers
// for "{b}". If A still answers for "{a}", B is another shard. If B does, it has replaced A.

// noRecoveryWait replaces the last argument of the scripts.
const noRecoveryWait = "off"

// stateWithoutInfo is the state of each server that keeps the record of holds, and that INFO does not describe.
const stateWithoutInfo = "-:record"

// maxKnownServers bounds the list that each request carries. A Cluster needs one entry for each shard.
const maxKnownServers = 256

// knownServer is a primary that has answered the Locker.
type knownServer struct {
	process  string // the start of its run ID
	state    string // in which the scripts need not examine it further, or ""
	recorded bool   // it keeps the record of holds
	key      string // a lock key that it has served
	address  string // see nodeOf
	met      time.Time
	// replaced is when the Locker met the process that a server without a record has replaced. It is zero once that wait
	// is over, or if there was none.
	replaced time.Time
}

// knownServers is what a Locker knows about its servers.
type knownServers struct {
	lease string

	mutex sync.Mutex    // never held across a wait
	all   []knownServer // the oldest first
	// text is the last argument of the scripts: the lease, and "PROCESS STATE" for each server. An exclamation mark after
	// the process means that its health does not count.
	text string
	// fixed is set once the scripts no longer identify servers; see stopIdentifying.
	fixed bool
	// unproven is the unknown server that the Locker is trying to meet.
	unproven knownServer
}

func (k *knownServers) argument() string {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	return k.text
}

// stopIdentifying keeps the scripts from reading INFO for the rest of the Locker's life. They go on with the record of
// holds alone, or else with no recovery wait, which is final.
func (k *knownServers) stopIdentifying(keepRecord bool) (changed bool) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if k.text == noRecoveryWait || k.fixed && keepRecord {
		return false
	}
	k.fixed, k.text, k.all = true, noRecoveryWait, nil
	if keepRecord {
		k.all = []knownServer{{process: "-", state: stateWithoutInfo, recorded: true}}
		k.formatLocked()
	}
	return true
}

// add lists a server or updates its state, and forgets the processes that it has replaced.
func (k *knownServers) add(s knownServer, replaced []string) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if k.fixed {
		return
	}
	if k.unproven.process == s.process {
		k.unproven = knownServer{}
	}
	k.all = slices.DeleteFunc(k.all, func(old knownServer) bool { return slices.Contains(replaced, old.process) })
	if entry := k.findLocked(s.process); entry == nil {
		k.all = append(k.all[max(len(k.all)+1-maxKnownServers, 0):], s)
	} else if !s.replaced.IsZero() {
		*entry = s
	} else if s.state != "" && entry.replaced.IsZero() {
		entry.state, entry.recorded = s.state, s.recorded
	}
	k.formatLocked()
}

// markSafe lists the state of a server without a record, after a wait that has covered a replacement, if any.
func (k *knownServers) markSafe(process, state string, replaced time.Time) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if entry := k.findLocked(process); entry != nil && entry.replaced.Equal(replaced) {
		entry.state, entry.replaced = state, time.Time{}
		k.formatLocked()
	}
}

func (k *knownServers) findLocked(process string) *knownServer {
	if i := slices.IndexFunc(k.all, func(s knownServer) bool { return s.process == process }); i >= 0 {
		return &k.all[i]
	}
	return nil
}

func (k *knownServers) formatLocked() {
	text := []byte(k.lease)
	for _, s := range k.all {
		text = append(text, " "+s.process...)
		if !s.replaced.IsZero() {
			text = append(text, '!')
		}
		text = append(text, " "+s.state...)
	}
	k.text = string(text) + " "
}

// replacedBy returns when the Locker met the process that another has replaced, and when it found that replacement.
func (k *knownServers) replacedBy(process string) (replaced, found time.Time) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if entry := k.findLocked(process); entry != nil {
		return entry.replaced, entry.met
	}
	return replaced, found
}

// firstMet returns when the Locker first tried to meet an unknown server. It remembers only the latest such server.
func (k *knownServers) firstMet(s knownServer) time.Time {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	if k.unproven.process != s.process {
		k.unproven = s
	}
	return k.unproven.met
}

func (k *knownServers) keepRecord() bool {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	return slices.ContainsFunc(k.all, func(s knownServer) bool { return s.recorded })
}

// others returns the servers that s may have replaced.
func (k *knownServers) others(s knownServer) []knownServer {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	return slices.DeleteFunc(slices.Clone(k.all), func(other knownServer) bool {
		return other.process == s.process || other.address != s.address
	})
}

func (c *claim) newKnownServer(r report, address string) knownServer {
	s := knownServer{
		process: r.process(), recorded: r.recorded(), key: c.key, address: address, met: c.runtime.Clock.Now(),
	}
	if s.recorded || r.cause == "" {
		s.state = r.state
	}
	return s
}

// nodeOf returns the client that leads to the server of a report, and the address of that server if it is a node of a
// Cluster. A slot that moves between nodes takes its keys along, so a node replaces only one with the same address.
func (c *claim) nodeOf(ctx context.Context, r report) (client impl.Redis, address string) {
	if cluster, is := c.library().Client.(goredis.Cluster); is && !r.recorded() {
		if node, err := cluster.MasterForKey(ctx, c.key); err == nil {
			return goredis.Adapter{Client: node}, node.Options().Addr
		}
	}
	return c.redis, ""
}

// meetServer lists an unknown server, and begins a recovery wait if it has replaced a known one. If it cannot
// find that out, as when another shard is down, it lists the server after a lease, when any former holder has stopped.
func (c *claim) meetServer(ctx context.Context, r report) error {
	client, address := c.nodeOf(ctx, r)
	s := c.newKnownServer(r, address)
	if c.hasOutlastedLease(c.servers.firstMet(s)) {
		c.servers.add(s, nil)
		return nil
	}
	var replaced []string
	for _, other := range c.servers.others(s) {
		successor, err := c.successorOf(ctx, client, other)
		if err != nil {
			return err
		}
		if successor != s.process {
			continue
		}
		replaced = append(replaced, other.process)
		if !s.recorded {
			s.replaced = other.met // the newest comes last
		}
	}
	c.servers.add(s, replaced)
	return nil
}

// successorOf returns the process that now serves the key of a known server, or "" if the key is on another node.
func (c *claim) successorOf(ctx context.Context, client impl.Redis, s knownServer) (string, error) {
	slot, err := c.admit(ctx)
	if err != nil {
		return "", err
	}
	reply, err := call(ctx, c.Backend, func(ctx context.Context) (any, error) {
		defer slot.release()
		age := goredis.Millis(c.runtime.Since(s.met))
		return c.scripts.replacement.Run(ctx, client, []string{s.key}, s.process, age, c.Prefix, c.servers.lease)
	}, nil)
	if goredis.Redirected(err) {
		return "", nil
	}
	_, r := splitReport(reply)
	return r.process(), err
}

// hasOutlastedLease reports whether a lease that had begun by some time is over.
func (c *claim) hasOutlastedLease(begun time.Time) bool { return c.runtime.Since(begun) > c.Lease }
