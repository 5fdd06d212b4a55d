package observer

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

type zooKeeperServer struct {
	*Observer

	name   string
	latest func() *zookeeper.Machine
}

// ZooKeeper observes the machine that is about to be made with these options. latest is the member of its ensemble
// that has applied the most.
func (o *Observer) ZooKeeper(options *zookeeper.Options, latest func() *zookeeper.Machine) {
	s := &zooKeeperServer{o, options.Name, latest}
	o.servers[s.name] = s
	onRequest := options.OnRequest
	options.OnRequest = func(e zookeeper.Executed) {
		before := o.position()
		onRequest(e)
		if o.active() {
			s.request(e, before)
		}
	}
}

var eventNames = map[zookeeper.EventType]string{
	1: "NodeCreated", 2: "NodeDeleted", 3: "NodeDataChanged", 4: "NodeChildrenChanged",
}

func (s *zooKeeperServer) request(x zookeeper.Executed, before int64) {
	c := s.conns[x.Conn]
	if c != nil && x.Session != 0 {
		s.sessions[x.Session] = c
		if x.Failure() == zookeeper.OK {
			s.sessionless.End(c.client, s.world.Now())
		}
	}
	switch op := x.Op.String(); {
	case x.Again:
	case isHousekeeping(op, x.Path):
		if c != nil {
			c.used = true // the first frame is the handshake, so no ping is one
			s.executed(c, operation(x), before)
		}
	case op == "expire":
		e := s.entry(evidence.Expired, s.name)
		e.Session, e.After, e.Changes = x.Session, before, s.inspect()
		if owner := s.sessions[x.Session]; owner != nil {
			node := s.world.Node(owner.client)
			e.Client, e.Orphaned = owner.client, node.Crashed() || node.Process() != owner.process
			if !e.Orphaned {
				s.sessionless.Begin(evidence.Period{Machine: owner.client, From: s.world.Now()})
			}
		}
		s.entries = append(s.entries, e)
	case c == nil || s.world.Now() < 0:
		s.changed(evidence.External, s.name, s.inspect()).After = before
	default:
		e := s.executed(c, operation(x), before)
		e.Session, e.Changes = x.Session, s.inspect()
		for _, op := range x.Nested() {
			e.Nested = append(e.Nested, operation(op))
		}
		if x.Watches() {
			e.Topics = []string{text(x.Path)}
		}
	}
}

// answeredWord records a four-letter word, such as srvr, when its reply is written. A word takes the place of the
// handshake, and the server does not report it as a request.
func (s *zooKeeperServer) answeredWord(c *conn, reply *sim.Message) {
	if reply.Number != 1 || len(c.due) > 0 || len(c.pending) == 0 || c.pending[0].housekeeping {
		return
	}
	firstLine, _, _ := strings.Cut(string(reply.Payload()), "\n")
	s.executed(c, evidence.Command{Args: c.pending[0].Args, Reply: text(firstLine)}, s.position())
}

func operation(x zookeeper.Executed) evidence.Command {
	command := evidence.Command{
		Args: printable(x.Words()), Reply: visible.Text(x.ReplyText()), Items: items(slices.Values(x.Items())),
		Writes: x.Logged(),
	}
	if code := x.Failure(); code != zookeeper.OK {
		command.Error = code.String()
	}
	return command
}

func (s *zooKeeperServer) inspect() []evidence.Change {
	now, machine := store{}, s.latest()
	var walk func(parent string)
	walk = func(parent string) {
		for _, child := range machine.Children(parent) {
			node := path.Join(parent, child)
			if data, stat, ok := machine.Peek(node); ok && node != "/zookeeper" {
				now[text(node)] = &evidence.Value{Data: text(string(data)), Ephemeral: stat.EphemeralOwner != 0}
				walk(node)
			}
		}
	}
	walk("/")
	return s.update("", now)
}

func (s *zooKeeperServer) look(bool) { s.changed(evidence.Restored, s.name, s.inspect()) }

func (s *zooKeeperServer) pushes(m *sim.Message) []push {
	event, ok := zookeeper.DecodeEvent(m.Payload())
	if !ok {
		return nil
	}
	words := []string{eventNames[event.Type], text(event.Path)}
	return []push{{evidence.Command{Reply: strings.Join(words, " "), Items: words}, words[1:]}}
}

// methods are those of go-zookeeper whose names differ from their request's.
var methods = map[string]string{"getData": "Get", "setData": "Set", "getChildren": "Children", "closeSession": "Close"}

func (s *zooKeeperServer) sends(functions, args []string) bool {
	method := cmp.Or(methods[args[0]], args[0])
	if len(args) == 3 && args[2] == "watch" {
		method += "W"
	}
	return slices.ContainsFunc(functions, func(f string) bool { return strings.EqualFold(f, method) })
}
