package observer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
)

var protocol redis.Protocol

type redisServer struct {
	*Observer

	name    string
	machine func() *redis.Machine
	nested  []evidence.Command // of the script or transaction under way
	began   int64              // length of the history before it
	// due is the simulated time of each expiry, as of the latest look at the server's clock.
	due    map[expiry]time.Duration
	looked time.Duration
	hashes map[string]redis.Key // those with fields that expire, as of that look
	// changedBy has the last writer of each key.
	changedBy map[string]writer
}

// Redis observes the machine that is about to be made with these options.
func (o *Observer) Redis(options *redis.Options, machine func() *redis.Machine) {
	s := &redisServer{Observer: o, name: options.Name, machine: machine, due: map[expiry]time.Duration{}}
	o.servers[s.name], s.changedBy = s, map[string]writer{}
	onCommand, onRestart := options.OnCommand, options.OnRestart
	options.OnCommand = func(e redis.Executed) {
		if s.nested == nil {
			s.began = o.position()
		}
		onCommand(e)
		if o.active() {
			s.command(e)
		}
	}
	onBlock := options.OnBlock
	options.OnBlock = func(conn uint64, keys []string) {
		if onBlock != nil {
			onBlock(conn, keys)
		}
		if c := o.conns[conn]; o.active() && c != nil && len(c.pending) > 0 {
			e, at := c.pending[0], o.position()
			e.Topics, e.Blocked, e.Time, e.After, e.Through = nil, o.world.Now(), o.world.Now(), at, at
			for _, key := range keys {
				e.Topics = append(e.Topics, s.keys.name(s.machine(), key))
			}
		}
	}
	options.OnRestart = func(p *sim.Process) {
		if onRestart != nil {
			onRestart(p)
		}
		if o.active() {
			s.look(false)
		}
	}
}

func (s *redisServer) command(x redis.Executed) {
	// A subscriber that publishes to itself gets the message ahead of the reply.
	for n := protocol.Reply(x.Raw); n < len(x.Raw) && protocol.Unasked(x.Raw[:n]); n = protocol.Reply(x.Raw) {
		x.Raw = x.Raw[n:]
	}
	command := commandOf(x)
	if x.Nested {
		s.nested = append(s.nested, command)
		return
	}
	changes := s.inspect(true)
	switch c := s.conns[x.Conn]; {
	case x.Conn == 0:
		s.changed(evidence.External, s.name, changes).Command = command
	case c == nil || s.world.Now() < 0:
		s.changed(evidence.Restored, s.name, changes)
	case isHousekeeping(x.Args[0]):
		s.changed(evidence.Restored, s.name, changes)
		e := s.executed(c, command, s.began)
		if !s.asking.hides(e) {
			s.blameRefusal(s.name, e)
		}
	default:
		e := s.executed(c, command, s.began)
		e.Nested, e.Changes = s.nested, s.withEqualWrites(writer{c.client, e.Call}, command, changes)
		if slices.Contains(subscribing, strings.ToUpper(x.Args[0])) && e.Error == "" {
			e.Topics = e.Args[1:]
		}
		s.blameRefusal(s.name, e)
	}
	s.nested = nil
}

// writer is a machine and its call, which is 0 if it is not known.
type writer struct {
	machine string
	call    int64
}

func (w writer) isOtherThan(x writer) bool {
	return w.machine != x.machine || w.call != 0 && x.call != 0 && w.call != x.call
}

// withEqualWrites adds a write to another writer's key that has left it as it was, with the same value and expiry.
func (s *redisServer) withEqualWrites(sender writer, own evidence.Command, all []evidence.Change) []evidence.Change {
	for _, c := range append(slices.Clip(s.nested), own) {
		if success, leases := leasing[strings.ToUpper(c.Args[0])]; len(all) > 0 || !leases || c.Reply != success {
			continue
		}
		key := c.Args[1]
		before, by := s.stores[s.name][key], s.changedBy[key]
		if before != nil && by.machine != "" && by.isOtherThan(sender) {
			s.stores[s.name][key] = new(*before)
			all = append(all, evidence.Change{Store: s.name, Key: key, Before: before, After: s.stores[s.name][key]})
		}
	}
	for _, c := range all {
		s.changedBy[c.Key] = sender
	}
	return all
}

// leasing has the commands that can set a TTL, with their reply if they have written.
var leasing = map[string]string{
	"SET": "OK", "SETEX": "OK", "PSETEX": "OK", "EXPIRE": "1", "PEXPIRE": "1", "EXPIREAT": "1", "PEXPIREAT": "1",
}

var subscribing = []string{"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE"}

func commandOf(x redis.Executed) evidence.Command {
	return evidence.Command{
		Args: printable(x.Args), Reply: replyText(x.Reply()), Error: text(x.ErrorCode()), Items: items(x.Items()),
		Writes: x.IsWrite(),
	}
}

func (s *redisServer) look(final bool) {
	s.changed(evidence.Restored, s.name, s.inspect(false))
	if final { // Redis expires a key only when somebody looks
		s.expire(nil, s.machine().Node().SteadyWall().UnixMilli())
	}
}

// inspect records the keys that have expired, and returns the other changes.
func (s *redisServer) inspect(afterCommand bool) []evidence.Change {
	now, hashes, node := store{}, map[string]redis.Key{}, s.machine().Node()
	millis := s.machine().InspectKeys(func(k redis.Key) {
		name := s.keys.name(s.machine(), k.Name)
		if now[name] = valueOf(k); len(k.FieldDeadlines) > 0 {
			hashes[name] = k
		}
	})
	wall := node.SteadyWall()
	if !afterCommand {
		millis = wall.UnixMilli()
	}
	s.schedule(wall)
	s.expire(now, millis)
	changes := s.update(s.name, now)
	for _, c := range changes {
		for _, x := range expiries(c.Key, c.Before) {
			delete(s.due, x)
		}
		for _, x := range expiries(c.Key, c.After) {
			s.due[x] = node.TrueTime(max(lifeOf(x, wall), 0))
		}
		if c.After != nil {
			date(c.After, millis)
		}
	}
	s.looked, s.hashes = s.world.Now(), hashes
	return changes
}

func valueOf(k redis.Key) *evidence.Value {
	v := &evidence.Value{Data: text(k.Text), Deadline: k.Deadline, Collection: k.Type != "string" && k.Type != "hll"}
	v.Members = slices.Grow(v.Members, len(k.Members))
	for _, m := range k.Members {
		member := evidence.Member{Name: text(m.Name), Value: text(m.Value), Deadline: k.FieldDeadlines[m.Name]}
		v.Members = append(v.Members, member)
	}
	return v
}

func (s *redisServer) pushes(m *sim.Message) (pushes []push) {
	for rest := m.Payload(); protocol.Reply(rest) > 0; {
		raw := rest[:protocol.Reply(rest)]
		if rest = rest[len(raw):]; !protocol.Unasked(raw) {
			continue
		}
		p := push{Command: commandOf(redis.Executed{Raw: raw})}
		switch p.Args = nil; {
		case p.Items[0] == "invalidate":
			p.topics = p.Items[1:]
		case p.Items[0] == "pmessage" && len(p.Items) > 2:
			p.topics = []string{p.Items[2], p.Items[1]}
		case len(p.Items) > 1:
			p.topics = p.Items[1:2]
		}
		pushes = append(pushes, p)
	}
	return pushes
}

// sends rules out subscribers, which stay inside the library for as long as they listen.
func (s *redisServer) sends(functions, args []string) bool {
	listens := slices.ContainsFunc(functions, func(f string) bool { return strings.HasPrefix(f, "Receive") })
	return !listens || strings.HasSuffix(strings.ToUpper(args[0]), "SUBSCRIBE")
}

func replyText(reply any) string {
	switch reply := reply.(type) {
	case nil:
		return "nil"
	case string:
		return cmp.Or(text(reply), `""`)
	case []any:
		items := make([]string, len(reply))
		for i, item := range reply {
			items[i] = replyText(item)
		}
		return "[" + strings.Join(items, " ") + "]"
	case map[any]any:
		var items []string
		for key, value := range reply { // order-free: sorted below
			items = append(items, replyText(key)+": "+replyText(value))
		}
		slices.Sort(items)
		return "{" + strings.Join(items, ", ") + "}"
	}
	return visible.Text(fmt.Sprint(reply))
}
