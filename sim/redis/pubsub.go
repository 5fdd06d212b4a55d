package redis

import (
	"path"
	"slices"
	"strings"
)

// topicKind tells the three name spaces of messages apart.
type topicKind int

const (
	channels topicKind = iota
	patterns
	shards
)

// topic is one channel, pattern or shard channel that has subscribers, in the order in which they came.
type topic struct {
	name        string
	subscribers []*conn
}

// topics are the subscriptions of a server. Slices, not maps: the order of delivery must not depend on chance.
type topics [3][]*topic

// subscriptions are the names that one connection has subscribed to, by kind.
type subscriptions [3][]string

// count is how many subscriptions put a connection in subscribed state.
func (s *subscriptions) count() int { return len(s[channels]) + len(s[patterns]) + len(s[shards]) }

// find returns a topic, a new one without subscribers if there is none.
func (t *topics) find(kind topicKind, name string) *topic {
	if i := slices.IndexFunc(t[kind], func(topic *topic) bool { return topic.name == name }); i >= 0 {
		return t[kind][i]
	}
	return &topic{name: name}
}

func (t *topics) add(kind topicKind, name string, c *conn) {
	if slices.Contains(c.subscriptions[kind], name) {
		return
	}
	c.subscriptions[kind] = append(c.subscriptions[kind], name)
	topic := t.find(kind, name)
	if topic.subscribers = append(topic.subscribers, c); len(topic.subscribers) == 1 {
		t[kind] = append(t[kind], topic)
	}
}

func (t *topics) drop(kind topicKind, name string, c *conn) {
	topic := t.find(kind, name)
	c.subscriptions[kind] = without(c.subscriptions[kind], name)
	if topic.subscribers = without(topic.subscribers, c); len(topic.subscribers) == 0 {
		t[kind] = without(t[kind], topic)
	}
}

func (t *topics) dropAll(c *conn) {
	for kind := range c.subscriptions {
		for _, name := range slices.Clone(c.subscriptions[kind]) {
			t.drop(topicKind(kind), name, c)
		}
	}
}

// subscribe makes SUBSCRIBE, PSUBSCRIBE and SSUBSCRIBE.
func subscribe(kind topicKind) handler {
	return func(c *conn, args []string) {
		if c.direct && len(args) != 2 {
			c.writeError("ERR a direct call has one reply: subscribe to one channel at a time")
			return
		}
		if c.executing && !c.resp3 && kind == shards {
			c.writeError("ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client")
			return
		}
		for _, name := range slices.Sorted(slices.Values(args[1:])) { // see describe
			c.server.topics.add(kind, name, c)
			c.confirm(kind, args[0], name)
		}
	}
}

func unsubscribe(kind topicKind) handler {
	return func(c *conn, args []string) {
		names := slices.Sorted(slices.Values(args[1:]))
		if len(names) == 0 {
			names = slices.Clone(c.subscriptions[kind])
		}
		if len(names) == 0 {
			c.confirm(kind, args[0])
		}
		for _, name := range names {
			c.server.topics.drop(kind, name, c)
			c.confirm(kind, args[0], name)
		}
	}
}

// confirm tells of a change of subscriptions, of no name where there was none to drop, and how many there are now: of
// shard channels, or of all others.
func (c *conn) confirm(kind topicKind, verb string, name ...string) {
	c.writeLen('>', 3)
	c.writeBulk(strings.ToLower(verb))
	c.writeBulk(name...)
	if len(name) == 0 {
		c.writeNull()
	}
	count := len(c.subscriptions[shards])
	if kind != shards {
		count = c.subscriptions.count() - count
	}
	c.writeInt(int64(count))
}

func publish(c *conn, args []string) {
	received := c.server.post(args[1], args[2])
	c.server.gather(args...)
	if shard := c.server.shard; shard != nil && (c.port != nil || c.scripted) {
		shard.forward(args[1], args[2])
	}
	c.writeInt(int64(received))
}

// listTopics makes PUBSUB CHANNELS and SHARDCHANNELS.
func listTopics(kind topicKind) handler {
	return func(c *conn, args []string) {
		if len(args) > 3 {
			c.writeError(errArity("pubsub|" + args[1]))
			return
		}
		var names []string
		for _, topic := range c.server.topics[kind] {
			if len(args) == 2 || globMatches(args[2], topic.name) {
				names = append(names, topic.name)
			}
		}
		c.writeRequest(names...)
	}
}

// countSubscribers makes PUBSUB NUMSUB and SHARDNUMSUB.
func countSubscribers(kind topicKind) handler {
	return func(c *conn, args []string) {
		c.writeLen('*', 2*len(args[2:]))
		for _, name := range args[2:] {
			c.writeBulk(name)
			c.writeInt(int64(len(c.server.topics.find(kind, name).subscribers)))
		}
	}
}

func countPatterns(c *conn, _ []string) { c.writeInt(int64(len(c.server.topics[patterns]))) }

// post gives a message to whoever listens to a channel, and counts them.
func (s *server) post(name, message string) int {
	received := s.topics.find(channels, name).deliver("message", name, message)
	for _, topic := range s.topics[patterns] {
		if globMatches(topic.name, name) {
			received += topic.deliver("pmessage", topic.name, name, message)
		}
	}
	return received
}

func spublish(c *conn, args []string) {
	c.server.gather(args...)
	c.writeInt(int64(c.server.topics.find(shards, args[1]).deliver("smessage", args[1], args[2])))
}

// deliver sends a message to all subscribers and returns how many they are.
func (t *topic) deliver(words ...string) int {
	for _, subscriber := range t.subscribers {
		subscriber.announce(func() {
			subscriber.writeLen('>', len(words))
			subscriber.writeBulk(words...)
		})
	}
	return len(t.subscribers)
}

// announce sends what write appends to the output, as a message that the connection did not ask for.
func (c *conn) announce(write func()) {
	c.server.woken++
	replies := c.out
	if c.direct {
		c.out = nil // each message goes by itself
	}
	write()
	if c.direct {
		c.pushed = append(c.pushed, c.out)
		c.out = replies
	}
	c.markDirty()
}

// StillWanted returns the messages of a segment that Redis could send now: none of a subscription that has ended, and
// no invalidation once tracking is off. See sim.Message.Repeat.
func (c *conn) StillWanted(segment []byte) (wanted []byte) {
	for len(segment) > 0 {
		value, rest, err := decodeReply(segment)
		if err != nil {
			break
		}
		if c.wants(value) {
			wanted = append(wanted, segment[:len(segment)-len(rest)]...)
		}
		segment = rest
	}
	return wanted
}

var topicOfMessage = map[any]topicKind{"message": channels, "pmessage": patterns, "smessage": shards}

func (c *conn) wants(message any) bool {
	words, _ := message.([]any)
	if len(words) < 2 {
		return true
	}
	if kind, published := topicOfMessage[words[0]]; published {
		name, _ := words[1].(string)
		return slices.Contains(c.subscriptions[kind], name)
	}
	return words[0] != "invalidate" || c.tracking.on
}

// allowedWhileSubscribed are the commands that a RESP2 connection may send while it has subscriptions.
var allowedWhileSubscribed = map[string]bool{
	"subscribe": true, "psubscribe": true, "ssubscribe": true, "unsubscribe": true, "punsubscribe": true,
	"sunsubscribe": true, "ping": true, "quit": true, "reset": true,
}

// globMatches reports whether text matches a pattern of *, ?, [abc], [^abc], [a-z] and \x. The slash is no special
// character, as it is in paths.
func globMatches(pattern, text string) bool {
	plain := strings.NewReplacer("/", "\x00")
	matched, err := path.Match(plain.Replace(pattern), plain.Replace(text))
	return matched && err == nil
}
