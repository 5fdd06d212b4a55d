package redis

import (
	"bufio"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/alicebob/miniredis/v2"
	miniserver "github.com/alicebob/miniredis/v2/server"
)

// databases is how many databases SELECT offers, as in an unconfigured Redis.
const databases = 16

// config says what a server takes from the machine that it runs on.
type config struct {
	// now reads the machine's wall clock, which may step back. It is required.
	now func() time.Time
	// after calls f once the duration has passed on the machine, unless cancelled before. It serves the time-outs of
	// blocking commands; without it they wait for ever.
	after func(d time.Duration, f func()) (cancel func())
	// elapsed reads the monotonic clock that after follows.
	elapsed       func() time.Duration
	seed          uint64 // decides what the random commands take
	onCommand     func(Executed)
	onBlock       func(conn uint64, keys []string)
	onUnsupported func(feature string)
	version       Version
	// scriptBudget bounds the instructions of one script. 0 means defaultScriptBudget.
	scriptBudget int
}

// Executed is a command that the server has carried out. Args and Raw must not be changed or kept.
type Executed struct {
	Conn uint64
	Args []string
	Raw  []byte // the reply as bytes of the protocol
	// Nested is set for a command that was called by a script or queued in a transaction. The EVAL or EXEC itself
	// is reported after what it called.
	Nested bool
	// Woken is how many clients have got something since the last command for which they waited: a message that they did
	// not ask for, or the answer to a command that blocked.
	Woken int
	// Unavailable says that the reply is an error because of the server's state: a Condition, its role, a slot that it
	// does not serve, or FailScript. A healthy server would give any other error too.
	Unavailable bool

	effect effect
}

// effect is what a handler says about its write when the reply does not show it.
type effect uint8

const (
	asReplied effect = iota
	changed
	unchanged
)

// IsWrite reports whether the command is one for changing data, whether or not it did.
func (e Executed) IsWrite() bool {
	if len(e.Args) == 0 {
		return false
	}
	cmd, _ := lookup(e.Args)
	return cmd != nil && cmd.is(flagWrite)
}

// Changed reports whether the command has changed data, as far as its reply says. The reply of HSET counts new fields
// only, so it counts as a change in any case.
func (e Executed) Changed() bool {
	cmd, _ := lookup(e.Args)
	if cmd == nil || !cmd.is(flagWrite) || len(e.Raw) == 0 {
		return false
	}
	if e.effect != asReplied {
		return e.effect == changed
	}
	switch reply, _, _ := strings.Cut(string(e.Raw), "\r"); reply {
	case "$-1", "*-1", "_":
		return cmd.name == "getset"
	case ":0":
		return slices.Contains([]string{"hset", "incr", "incrby", "decr", "decrby", "hincrby"}, cmd.name)
	}
	return e.Raw[0] != '-'
}

// Reply is the reply, decoded: a string, int64, float64, bool, []any, map[any]any, ReplyError or nil.
func (e Executed) Reply() any { return decode(e.Raw) }

// port is where a connection's answers go: a sim.ServiceConn.
type port interface {
	Write(p []byte)
	Reply(value any, raw []byte)
	Push(value any, raw []byte)
	Close()
}

// server is a Redis server without a network and without goroutines: every call does its work before it returns.
// Calls must not be concurrent.
type server struct {
	config config
	store  *miniredis.Miniredis
	table  *miniserver.Server                // the store's command table
	dbs    [2 * databases]*miniredis.RedisDB // the upper half is for hiding

	// The store writes its replies to writer, which appends to what sink points at.
	writer *bufio.Writer
	sink   sink

	clock       wallClock
	journal     *journal     // nil = none is kept
	replication *replication // nil = it has no replicas and is none
	machine     *Machine     // nil = it is on none
	shard       *shard       // nil = it is in no cluster
	streams     streams
	libraries   []*library
	pressure    pressure
	usage       usage
	isSeeded    bool // the store's generator follows the seed
	uses        int  // worlds served
	process
}

// process is what a server keeps in memory besides the data, and loses in a restart.
type process struct {
	conns  []*conn // in the order in which they came
	dirty  []*conn // connections with output, in the order in which it arose
	lastID int64   // of the connections, for CLIENT ID

	blocked  []*waiter // in the order in which they began to wait
	woken    int       // see Executed
	ready    []keyOf   // keys that came to be since the last command, see collectReady
	resumed  []*conn   // connections that stopped waiting and may have more to do
	topics   topics    // subscriptions
	monitors []*conn   // who is told of every command

	scripts map[string]*script // what EVALSHA can name, by digest
	caller  *conn              // the connection whose script runs
	keys    []string           // the keys that it was given
	nested  *conn              // runs what it calls
	random  uint64             // the state of math.random

	samples *rand.Rand // see sampler
	life    life       // for INFO

	events    events // of keys, see keyevents.go
	unnoticed []*unnoticed
	tracked   bool   // somebody wants to know which keys change, see tracking.go
	untold    bool   // there are changes to broadcast
	current   *conn  // whose command runs
	stopCycle func() // the timer of cycle
}

// keyOf names a key in one database.
type keyOf struct {
	db  int
	key string
}

// sink appends what is written to it to a connection's output.
type sink struct{ out *[]byte }

func (s *sink) Write(p []byte) (int, error) {
	*s.out = append(*s.out, p...)
	return len(p), nil
}

func newServer(config config) *server {
	s := &server{store: startStore()}
	s.table = s.store.Server()
	s.writer = bufio.NewWriterSize(&s.sink, 4096)
	s.begin(config)
	return s
}

// startStore makes a store that answers commands and listens nowhere. The store registers its commands on the
// first Dial only, so that one connection is opened and closed.
func startStore() *miniredis.Miniredis {
	store := miniredis.NewMiniRedis()
	conn, err := store.Dial()
	if err != nil { // an in-memory pipe cannot fail
		panic(err)
	}
	_ = conn.Close()
	return store
}

// pool keeps servers that nobody uses, which answer exactly as new ones. A server holds no goroutine, timer or channel,
// so that it may go from one synctest bubble to the next.
var pool sync.Pool

// maxUses bounds how many worlds one server serves: the store counts the versions of keys for ever.
const maxUses = 1000

// takeServer returns an empty server.
func takeServer(config config) *server {
	s, ok := pool.Get().(*server)
	if !ok {
		return newServer(config)
	}
	s.begin(config)
	return s
}

// releaseServer gives back a server. It and its connections must not be used afterwards.
func releaseServer(s *server) {
	s.Restart(true)
	s.config, s.replication, s.machine, s.shard, s.journal = config{}, nil, nil, nil, nil
	if s.uses++; s.uses < maxUses {
		pool.Put(s)
	}
}

// begin gives an empty store a new life under a configuration.
func (s *server) begin(config config) {
	if config.scriptBudget == 0 {
		config.scriptBudget = defaultScriptBudget
	}
	s.config, s.pressure, s.usage = config, pressure{}, usage{}
	s.isSeeded, s.journal, s.replication, s.machine = false, nil, nil, nil
	s.startProcess()
	s.startClock()
	s.life = life{began: s.clock.millis - firstUptime.Milliseconds()}
}

// startProcess forgets what the process before kept in memory.
func (s *server) startProcess() {
	for _, w := range s.blocked {
		w.stopTimer()
	}
	if s.stopCycle != nil {
		s.stopCycle()
	}
	s.process = process{random: 0x1234abcd330e}
	if r := s.replication; r != nil {
		s.tracked = true
		r.copies, r.changed, r.out, r.joined = nil, nil, nil, false
	}
	s.nested = s.newConn(0, nil)
	s.nested.scripted = true
}

// connect opens a connection. The identity must be unused and not 0.
func (s *server) connect(id uint64, port port) *conn {
	c := s.newConn(id, port)
	s.conns = append(s.conns, c)
	s.lastID++
	c.clientID = s.lastID
	return c
}

func (s *server) newConn(id uint64, port port) *conn {
	return &conn{server: s, id: id, port: port, peer: miniserver.NewPeer(s.writer)}
}

// Restart ends all connections without a word to them, as the end of a process does, with all that belongs to
// them, the subscriptions and the script cache. The keys and their expiry stay, as with an append-only file that
// lost nothing, or are gone.
func (s *server) Restart(empty bool) {
	for _, c := range s.conns {
		c.gone = true
	}
	restarts := s.life.restarts
	s.startProcess()
	if s.life = (life{began: s.clock.millis, restarts: restarts + 1}); s.machine != nil {
		s.life.began = s.machine.node.SteadyWall().UnixMilli()
	}
	if empty {
		s.store.FlushAll()
		s.streams, s.libraries = streams{}, nil
		if s.journal != nil { // or a later rollback would bring the data back
			s.KeepJournal()
		}
	}
	for i, l := range s.libraries { // their local variables start over
		s.libraries[i], _ = s.newLibrary(l.source)
	}
}

// db returns a database by number.
func (s *server) db(i int) *miniredis.RedisDB {
	if s.dbs[i] == nil {
		s.dbs[i] = s.store.DB(i)
	}
	return s.dbs[i]
}

// Peek reads a string key of database 0 without any effect: nothing expires. ttl is -1 for
// a key that does not expire. ok is false for keys that are missing, over or no strings.
func (s *server) Peek(key string) (value string, ttl time.Duration, ok bool) {
	ttl, lives := s.left(key)
	if !lives || s.db(0).Type(key) != "string" {
		return "", 0, false
	}
	value, _ = s.db(0).Get(key)
	return value, ttl, true
}

// PeekHash is Peek for a hash: value has its fields with their values.
func (s *server) PeekHash(key string) (value string, ttl time.Duration, ok bool) {
	ttl, lives := s.left(key)
	if !lives || s.db(0).Type(key) != "hash" {
		return "", 0, false
	}
	fields, _ := s.db(0).HKeys(key)
	for _, field := range fields {
		value += field + " " + s.db(0).HGet(key, field) + "\n"
	}
	return value, ttl, true
}

// left is for how long a key of database 0 lives, -1 for one that does not expire, and whether it lives now.
func (s *server) left(key string) (ttl time.Duration, lives bool) {
	deadline, expires := s.deadline(s.db(0), key)
	if !expires {
		return -1, true
	}
	now := s.config.now().UnixMilli()
	return time.Duration(deadline-now) * time.Millisecond, now <= deadline
}

// Keys lists the keys of database 0, sorted, without any effect. Some may be over already: Peek tells.
func (s *server) Keys() []string { return s.db(0).Keys() }

// Deadlines tells until when each key of database 0 that expires lives, by the machine's clock.
func (s *server) Deadlines() map[string]time.Time {
	deadlines := map[string]time.Time{}
	for _, key := range s.Keys() {
		if millis, expires := s.deadline(s.db(0), key); expires {
			deadlines[key] = time.UnixMilli(millis)
		}
	}
	return deadlines
}

// ThirdParty executes a command as somebody would who is no client of the world. It is observed as a command of
// connection 0. The reply is decoded.
func (s *server) ThirdParty(args ...string) any {
	reply, _, _ := s.newConn(0, nil).Command(args)
	return reply
}

// seeded lets the store answer a command that draws at random. Its generator is costly to seed, and therefore left
// alone until then.
func seeded(c *conn, args []string) {
	if s := c.server; !s.isSeeded {
		s.isSeeded = true
		s.store.Seed(int(rand.New(rand.NewPCG(s.config.seed, 0x5eed0f7ed15)).Int64()))
	}
	delegate(c, args)
}

// touch makes the store count a change of a key, for WATCH and noteChanges.
func (s *server) touch(k keyOf) {
	db := s.db(k.db)
	if !db.Exists(k.key) {
		return
	}
	remaining := db.TTL(k.key)
	if db.SetTTL(k.key, remaining); remaining == 0 {
		c := s.newConn(0, nil)
		c.db = k.db
		c.silently("PERSIST", k.key)
	}
}
