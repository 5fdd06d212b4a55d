package runner

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim/redis"
)

// writeWatcher records which requests of a user-supplied lock changed data, and dates leases by them.
type writeWatcher struct {
	*redises

	expiries map[serverKey]int64      // of the keys that the latest write left in place
	members  map[serverKey][]string   // of an application's lock keys
	values   map[serverKey]keyContent // of those that can get a result
	// promotions has, by server, the failover that is under way.
	promotions map[int]promotion
	wrote      *bool // whether any client has
	origins    origins
}

// promotion is a failover that may lose writes: the position of its LeaseClock event, and the old primary.
type promotion struct {
	event int
	from  *redis.Machine
}

func watchWrites(r *redises) watcher {
	r.run.recorder.history.Header.Checks.Effects = true
	return writeWatcher{
		redises: r, expiries: map[serverKey]int64{}, members: map[serverKey][]string{},
		values: map[serverKey]keyContent{}, promotions: map[int]promotion{}, wrote: new(false), origins: origins{},
	}
}

// restarted looks at the keys of a new primary. A failover that has kept the lock keys as they were excuses nothing.
func (w writeWatcher) restarted(machine *redis.Machine, server int) {
	p, promoted := w.promotions[server]
	if machine != w.machines[server] {
		return
	}
	// A key that the restart or the promotion has lost counts as created when it is next written.
	maps.DeleteFunc(w.expiries, func(k serverKey, _ int64) bool {
		has := func(m *redis.Machine) bool { _, exists := m.Expiry(k.key); return exists }
		return k.server == server && !has(machine) && !slices.ContainsFunc(w.shards, has)
	})
	if !promoted {
		return
	}
	delete(w.promotions, server)
	kept := !p.from.Node().Crashed() && w.lockKeys(p.from).equal(w.lockKeys(machine))
	w.run.recorder.history.Events[p.event].Aside = kept
}

// lockKeys are those on a machine, or all keys if they are not known.
func (w writeWatcher) lockKeys(machine *redis.Machine) snapshot {
	keys := snapshot{}
	for key, stored := range machine.Contents() { // order-free: fills a map
		if f := &w.run.footprint; !f.known() || slices.Contains(f.keys, key) {
			keys[serverKey{key: key}] = stored
		}
	}
	return keys
}

// failed gives the benefit of the doubt to a lock that fails with a command that no known release has, unless it has
// chosen a release: the command may be that of a module or of a newer server.
func (w writeWatcher) failed(c *client, err error) {
	if w.run.entry.ServerVersion == "" && redis.Lacks(err.Error()) {
		c.do(func() { w.run.unsupported("Redis", "a command of the lock: "+err.Error()) })
	}
}

// promoting records by how much leases end early since another clock judges them, and that the new primary may not know
// of them.
func (w writeWatcher) promoting(server int, ahead time.Duration, lagging bool) {
	name := w.run.scenario.ServerMachines()[server]
	if r := w.run.recorder; lagging && !r.closed {
		w.promotions[server] = promotion{len(r.history.Events), w.machines[server]}
		w.unreplicated(server)
	}
	if ahead > 0 {
		w.run.recorder.leasesEnd(name, ahead, history.FaultClockStep, history.CommandRestart)
	}
}

// unreplicated records that the primary of a server may not know of a lease.
func (w writeWatcher) unreplicated(server int) {
	s := w.run.scenario
	w.run.recorder.leasesEnd(s.ServerMachines()[server], s.Lease, history.FaultFailOver, history.CommandRestart)
}

func (w writeWatcher) executed(machine *redis.Machine, server int, e redis.Executed) {
	if w.findsSlot {
		_, w.run.answered = w.cluster.FirstWrite()
	}
	w.noteOrigin(machine, server, e)
	if w.run.policy.ownKeys {
		w.run.noteRequest(w.run.recorder.clients[e.Conn], w.meetsLock(e), e.Keys()...)
	}
	checks := w.run.recorder.history.Header.Checks
	if !e.Changed() {
		if !*w.wrote && readsConnections(e) {
			checks.Effects = false // the lock may be a subscription or a connection's name, which no write shows
		}
		return
	}
	*w.wrote, checks.Effects = true, true
	w.run.world.Changed()
	demoted := w.groups != nil && machine != w.machines[server] && !slices.Contains(w.elsewhere, machine)
	if demoted {
		w.unreplicated(server) // what a demoted primary grants is worth nothing
	}
	r, f := w.run.recorder, &w.run.footprint
	for _, key := range e.Keys() {
		w.run.noteWrite(r.clients[e.Conn], key)
	}
	request, effect := r.log.Arrived(e.Conn), w.effect(machine, server, e)
	by, call := r.clients[e.Conn], request.Call
	effect.Demoted = demoted
	w.addOwnership(machine, server, e, effect)
	w.date(server, effect, request)
	fact := history.Event{
		Process: history.ProcessServer, Type: history.Info, F: history.Request, Key: r.lock,
		Command: strings.ToUpper(e.Args[0]), Value: strings.Join(e.Args[1:], " "), Effect: effect,
		Aside: f.known() && !slices.ContainsFunc(effect.Keys, func(k history.KeyState) bool { return !k.Aside }),
	}
	switch {
	case call != nil:
		if request.Place > 0 {
			call.Winner = request.Place
		}
		call = cmp.Or(request.Sender, call) // the rules for jobs pass over a write without a call
		by = r.threads[call.Thread.Process]
		fact.Owner, fact.Call, fact.CallID = by.identity, call.Index, call.ID
	case by == nil: // a third party, or a replica
		r.removedAside = fact.Aside && (r.removedAside || r.removedAt != r.world.Now())
		r.removedAt = r.world.Now()
		return
	}
	w.markResults(machine, server, by, fact, request.Place > 0)
	if fact.Node = by.node.Name(); request.Client != "" {
		fact.Wait = r.world.Now() - request.Left
	}
	if len(w.machines) > 1 {
		fact.Server = w.run.scenario.ServerMachines()[server]
	}
	for _, k := range effect.Keys {
		if k.Leased && r.traffic != nil && r.ownKeys && !k.Aside {
			r.traffic.Leased(e.Conn, fact.Node, k.Key)
		}
	}
	r.add(fact)
}

// meetsLock reports whether a command reads or writes a lock key. A script's commands come here one by one.
func (w writeWatcher) meetsLock(e redis.Executed) bool {
	searches := strings.EqualFold(e.Args[0], "KEYS") || strings.EqualFold(e.Args[0], "SCAN")
	return searches || slices.ContainsFunc(e.Keys(), w.run.isLockKey)
}

// addOwnership completes an effect by what tells the holders of a shared key apart.
func (w writeWatcher) addOwnership(machine *redis.Machine, server int, e redis.Executed, effect *history.Effect) {
	for i := range effect.Keys {
		k := &effect.Keys[i]
		if k.Leased = k.Leased || k.Expires != 0 && keys.SetsTTL(e.Args); k.Aside || !w.run.policy.ownKeys ||
			!w.run.footprint.known() {
			continue
		}
		before, after := w.members[serverKey{server, k.Key}], machine.MemberNames(k.Key)
		if w.members[serverKey{server, k.Key}] = after; k.Created {
			before = nil
		}
		if !k.Gone {
			k.Added, k.Removed = missingFrom(before, after), missingFrom(after, before)
		}
	}
}

// missingFrom lists the members that a collection lacks, in the form of history.KeyState.Added.
func missingFrom(collection, members []string) string {
	var missing []string
	for _, m := range members {
		if !slices.Contains(collection, m) {
			missing = append(missing, url.QueryEscape(m))
		}
	}
	return strings.Join(missing, " ")
}

// readsConnections reports whether a command's reply tells of other clients' subscriptions or names.
func readsConnections(e redis.Executed) bool {
	is := func(i int, word string) bool { return i < len(e.Args) && strings.EqualFold(e.Args[i], word) }
	return is(0, "PUBSUB") || is(0, "PUBLISH") || is(0, "SPUBLISH") || is(0, "CLIENT") && is(1, "LIST")
}

// effect looks at the keys that a command has written.
func (w writeWatcher) effect(machine *redis.Machine, server int, e redis.Executed) *history.Effect {
	effect, f, now := &history.Effect{}, &w.run.footprint, machine.Node().SteadyWall().UnixMilli()
	longest := max(scenarios.MaxSpan, w.run.scenario.Lease)
	for _, key := range e.Keys() {
		k := serverKey{server, key}
		before, existed := w.expiries[k]
		expiry, exists := machine.Expiry(key)
		state := history.KeyState{
			Key: key, Aside: f.known() && !slices.Contains(f.keys, key), Gone: !exists,
			Created: exists && (!existed || before != 0 && before < now), Leased: expiry != 0 && expiry != before,
		}
		// A key lasts through the millisecond of its expiry.
		if ttl := max(expiry+1-now, 0); expiry != 0 && ttl < 2*longest.Milliseconds() {
			state.Expires = max(machine.Node().TrueTime(time.Duration(ttl)*time.Millisecond), 1)
		}
		if w.expiries[k] = expiry; !exists {
			delete(w.expiries, k)
		}
		state.Leased = state.Leased && !deletesFields(e)
		effect.Keys = append(effect.Keys, state)
	}
	return effect
}

// deletesFields reports whether a command does. The hash may then end sooner, although nobody has set a TTL.
func deletesFields(e redis.Executed) bool {
	return strings.EqualFold(e.Args[0], "HDEL") || strings.EqualFold(e.Args[0], "HGETDEL")
}

// date tells the calls that a request can be of what it did to lock keys. Where those are not known, all keys count as
// one, and a TTL of one lease is the best evidence.
func (w writeWatcher) date(server int, effect *history.Effect, request requests.Request) {
	r, calls := w.run.recorder, request.Beside
	if request.Place > 0 {
		calls = []*requests.Call{request.Call}
	}
	for _, k := range effect.Keys {
		write := requests.Write{Server: server, Key: k.Key, Effect: requests.Changed, Sent: request.Sent}
		switch {
		case k.Aside:
			continue
		case k.Leased:
			write.Effect, write.Sent = requests.Leased, w.origins.of(request, server, w.expiries[serverKey{server, k.Key}])
		case k.Gone && w.run.footprint.known():
			write.Effect = requests.Removed
		}
		if !w.run.footprint.known() {
			lease := w.run.scenario.LeaseOf(request.Client)
			if write.Key = ""; k.Leased && (k.Expires-r.world.Now()-lease).Abs() <= lease-leaseKept(lease) {
				write.Effect = requests.LeasedAsDeclared
			}
		}
		for _, call := range calls {
			if call.Lease.Wrote(write); call.Kind == faults.Release && k.Leased {
				r.handOver()
			}
		}
	}
}
