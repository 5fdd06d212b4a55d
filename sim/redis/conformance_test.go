package redis

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	osexec "os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// target is a Redis under test: this package's or a real one. Connections are numbered from 1 and opened by use.
type target interface {
	send(conn int, args []string)
	// receive returns the next reply of a connection as bytes, or "" if there is none.
	receive(conn int) string
	// parked waits until the server has that many blocked clients.
	parked(n int)
}

// simulated is this package's server as a target.
type simulated struct {
	server *server
	conns  map[int]*conn
	ports  map[int]*recorder
	timers []*fakeTimer
	passed time.Duration // on the monotonic clock
}

// fakeTimer is a time-out of a blocking command. It is over when somebody waits for the command's reply.
type fakeTimer struct {
	after time.Duration
	fire  func()
}

func newSimulated(config config) *simulated {
	s := &simulated{conns: map[int]*conn{}, ports: map[int]*recorder{}}
	config.after = func(d time.Duration, f func()) func() {
		timer := &fakeTimer{d, f}
		s.timers = append(s.timers, timer)
		return func() { s.timers = slices.DeleteFunc(s.timers, func(t *fakeTimer) bool { return t == timer }) }
	}
	config.elapsed = func() time.Duration { return s.passed }
	s.server = newServer(config)
	return s
}

// expire fires the timer that is due first.
func (s *simulated) expire() {
	first := slices.MinFunc(s.timers, func(a, b *fakeTimer) int { return cmp.Compare(a.after, b.after) })
	s.timers = slices.DeleteFunc(s.timers, func(t *fakeTimer) bool { return t == first })
	first.fire()
}

// recorder is a port that keeps what was written.
type recorder struct {
	written  []byte
	segments int
	replies  []any
	closed   bool
}

func (r *recorder) Write(p []byte)            { r.written = append(r.written, p...); r.segments++ }
func (r *recorder) Reply(value any, _ []byte) { r.replies = append(r.replies, value) }
func (r *recorder) Push(value any, _ []byte)  { r.replies = append(r.replies, value) }
func (r *recorder) Close()                    { r.closed = true }

func (s *simulated) conn(n int) *conn {
	if s.conns[n] == nil {
		s.ports[n] = &recorder{}
		s.conns[n] = s.server.connect(uint64(n), s.ports[n])
		s.conns[n].address = "127.0.0.1"
	}
	return s.conns[n]
}

func (s *simulated) send(conn int, args []string) { s.conn(conn).Bytes(encode(args)) }

func (s *simulated) receive(conn int) string {
	s.conn(conn)
	port := s.ports[conn]
	for range 200 { // a look for keys that are over may have to be repeated until one is
		if len(port.written) > 0 || len(s.timers) == 0 {
			break
		}
		s.expire()
		time.Sleep(time.Millisecond)
	}
	if len(port.written) == 0 {
		return ""
	}
	_, rest, err := decodeReply(port.written)
	if err != nil {
		return fmt.Sprintf("%v in %q", err, port.written)
	}
	reply := string(port.written[:len(port.written)-len(rest)])
	port.written = rest
	return reply
}

func (s *simulated) parked(int) {}

// encode makes the bytes of a request.
func encode(args []string) []byte {
	out := fmt.Appendf(nil, "*%d\r\n", len(args))
	for _, arg := range args {
		out = fmt.Appendf(out, "$%d\r\n%s\r\n", len(arg), arg)
	}
	return out
}

// real is a redis-server process as a target.
type real struct {
	t       *testing.T
	address string
	conns   map[int]net.Conn
	readers map[int]*bufio.Reader
}

// startReal starts the redis-server that this package is compared with.
func startReal(t *testing.T, options ...string) *real {
	t.Helper()
	path := long.Program(t, "redis-server")
	if text, err := osexec.Command(path, "--version").Output(); err != nil || !strings.Contains(string(text), "v=7.0.") {
		long.Missing(t, "redis-server is not of version 7.0: %s", strings.TrimSpace(string(text)))
	}
	return startProgram(t, path, options...)
}

// debian is the version that startReal starts.
var debian = Version{release: 700, patch: 15}

func startProgram(t *testing.T, path string, options ...string) *real {
	t.Helper()
	server := realserver.NewNetwork(t).RedisProgram(path, options...)
	return &real{t, server.Direct, map[int]net.Conn{}, map[int]*bufio.Reader{}}
}

func (r *real) conn(n int) net.Conn {
	if r.conns[n] == nil {
		conn, err := net.Dial("tcp", r.address)
		if err != nil {
			r.t.Fatal(err)
		}
		r.t.Cleanup(func() { _ = conn.Close() })
		r.conns[n] = conn
		r.readers[n] = bufio.NewReader(conn)
	}
	return r.conns[n]
}

func (r *real) send(conn int, args []string) {
	if _, err := r.conn(conn).Write(encode(args)); err != nil {
		r.t.Fatal(err)
	}
}

func (r *real) receive(conn int) string {
	_ = r.conn(conn).SetReadDeadline(time.Now().Add(10 * time.Second)) // a hang is a failure
	var read bytes.Buffer
	if err := readReply(r.readers[conn], &read); err != nil {
		if errors.Is(err, io.EOF) {
			return ""
		}
		r.t.Fatalf("connection %d: %v after %q", conn, err, read.String())
	}
	return read.String()
}

// readReply copies the bytes of one reply.
func readReply(r *bufio.Reader, read *bytes.Buffer) error {
	line, err := r.ReadString('\n')
	read.WriteString(line)
	if err != nil {
		return err
	}
	n, _ := strconv.Atoi(strings.TrimSpace(line[1:]))
	switch line[0] {
	case '$', '=':
		if n >= 0 {
			_, err = io.CopyN(read, r, int64(n)+2)
		}
	case '%':
		n *= 2
		fallthrough
	case '*', '~', '>':
		for range n {
			if err := readReply(r, read); err != nil {
				return err
			}
		}
	}
	return err
}

// parked asks the server until it says so: the only way to know that a request without a reply has arrived.
func (r *real) parked(n int) {
	const observer = 1000
	want := fmt.Sprintf("blocked_clients:%d\r\n", n)
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); {
		r.send(observer, []string{"INFO", "clients"})
		if strings.Contains(r.receive(observer), want) {
			return
		}
	}
	r.t.Fatalf("never had %d blocked clients", n)
}

// runScript executes lines of a conformance script and returns one line per reply. A line is a request, typed as
// for redis-cli, for connection 1 or for the one named first:
//
//	SET lock a NX PX 30000
//	@2 BLPOP queue 0 &1     (goes on without a reply, once the server has 1 blocked client)
//	@2 ?                    (reads one more reply)
//	TIME ~                  (only the shape of the reply is shown)
//	@3 ?~                   (both)
func runScript(t *testing.T, on target, script string) string {
	var shown strings.Builder
	for _, line := range strings.Split(script, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		words, ok := splitWords(line)
		if !ok {
			t.Fatalf("unbalanced quotes: %s", line)
		}
		conn := 1
		if number, found := strings.CutPrefix(words[0], "@"); found {
			conn, _ = strconv.Atoi(number)
			words = words[1:]
		}
		last := words[len(words)-1]
		switch {
		case last == "?~":
			fmt.Fprintf(&shown, "%s\n", shape(on.receive(conn)))
			continue
		case last == "?":
		case len(last) == 2 && last[0] == '&':
			on.send(conn, words[:len(words)-1])
			on.parked(int(last[1] - '0'))
			continue
		case last == "~":
			on.send(conn, words[:len(words)-1])
			fmt.Fprintf(&shown, "%s\n", shape(on.receive(conn)))
			continue
		default:
			on.send(conn, words)
		}
		fmt.Fprintf(&shown, "%s\n", strings.Trim(strconv.Quote(on.receive(conn)), `"`))
	}
	return shown.String()
}

const spaces = " \t\n\v\f\r"

// splitWords splits a line at spaces. Words may be quoted: "..." knows escapes, '...' only \'.
func splitWords(line string) (words []string, ok bool) {
	line, _, _ = strings.Cut(line, "\x00")
	for line = strings.TrimLeft(line, spaces); line != ""; line = strings.TrimLeft(line, spaces) {
		end := strings.IndexAny(line, spaces+`"'`)
		if end < 0 {
			return append(words, line), true
		}
		word := line[:end]
		if line = line[end:]; line[0] == '"' || line[0] == '\'' {
			quoted, rest, closed := unquote(line[1:], line[0])
			// What follows a closing quote must be a space or nothing.
			if !closed || rest != "" && !strings.Contains(spaces, rest[:1]) {
				return nil, false
			}
			word, line = word+quoted, rest
		}
		words = append(words, word)
	}
	return words, true
}

// unquote reads up to the closing quote.
func unquote(text string, quote byte) (quoted, rest string, closed bool) {
	var built []byte
	for i := 0; i < len(text); i++ {
		char := text[i]
		if char == quote {
			return string(built), text[i+1:], true
		}
		if char == '\\' && i+1 < len(text) && (quote == '"' || text[i+1] == quote) {
			i++
			char = text[i]
			if code, err := strconv.ParseUint(text[i+1:min(i+3, len(text))], 16, 8); char == 'x' && err == nil {
				char = byte(code)
				i += 2
			} else if control := strings.IndexByte("nrtba", char); control >= 0 {
				char = "\n\r\t\b\a"[control]
			}
		}
		built = append(built, char)
	}
	return "", "", false
}

var number = regexp.MustCompile("[0-9]+")

// shape hides the numbers of a reply.
func shape(reply string) string {
	return strings.Trim(strconv.Quote(number.ReplaceAllString(reply, "N")), `"`)
}

// TestConformance holds this server to scripts whose replies were recorded from redis-server 7.0.15.
func TestConformance(t *testing.T) {
	datadriven.Walk(t, filepath.Join("testdata", "conformance"), func(t *testing.T, path string) {
		server := newSimulated(config{now: time.Now, version: debian})
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			return runScript(t, server, d.Input)
		})
	})
}

// TestConformanceRecorded holds the recorded replies to the redis-server that is installed.
func TestConformanceRecorded(t *testing.T) {
	long.SkipUnderRace(t)
	datadriven.Walk(t, filepath.Join("testdata", "conformance"), func(t *testing.T, path string) {
		server := startReal(t)
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			return runScript(t, server, d.Input)
		})
	})
}

// withinASecond reports whether two replies are the same but for times to live, in whole seconds, of which one is a
// second shorter: ours and theirs are not asked at the same instant, and a slow machine gets between them.
func withinASecond(our, their string) bool {
	ours, theirs := strings.Split(our, "\r\n"), strings.Split(their, "\r\n")
	if len(ours) != len(theirs) {
		return false
	}
	for i := range ours {
		if ours[i] == theirs[i] {
			continue
		}
		var a, b int
		if n, _ := fmt.Sscanf(ours[i]+" "+theirs[i], ":%d :%d", &a, &b); n != 2 || min(a, b) < 50 || max(a, b)-min(a, b) > 1 {
			return false
		}
	}
	return true
}

// TestConformanceRandom sends the same random commands to this server and to a real one, with every second seed in the
// newer protocol and with client-side caching.
func TestConformanceRandom(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	theirs := startReal(t)
	for seed := range uint64(60) {
		ours := newSimulated(config{now: time.Now, version: debian})
		theirs.send(999, []string{"FLUSHALL"})
		theirs.receive(999)
		theirs.send(999, []string{"SCRIPT", "FLUSH"})
		theirs.receive(999)
		for conn := range theirs.conns {
			_ = theirs.conns[conn].Close()
			delete(theirs.conns, conn)
		}
		generator := newGenerator(seed)
		if generator.tracking = seed%2 == 1; generator.tracking {
			for conn := 1; conn <= 3; conn++ {
				for _, on := range []target{ours, theirs} {
					on.send(conn, []string{"HELLO", "3"})
					on.receive(conn)
				}
			}
		}
		var history []string
		for range 250 {
			conn, args := generator.next()
			ours.send(conn, args)
			theirs.send(conn, args)
			our, their := answer(ours, conn), answer(theirs, conn)
			history = append(history, fmt.Sprintf("@%d %q -> %q", conn, args, their))
			if our == their && !strings.HasSuffix(their, "+QUEUED\r\n") {
				our, their = stateOf(ours), stateOf(theirs)
			}
			if our != their && !withinASecond(our, their) {
				t.Fatalf("seed %d: replies differ\nours   %q\ntheirs %q\nhistory:\n%s", seed, our, their,
					strings.Join(history[max(0, len(history)-60):], "\n"))
			}
		}
	}
}

// answer returns the reply to the last command, with the messages before it.
func answer(on target, conn int) (read string) {
	for {
		reply := on.receive(conn)
		read += reply
		if !strings.HasPrefix(reply, ">") {
			return read
		}
	}
}

// stateOf shows the keys of the generator by type and expiry, so that a difference is seen when it arises.
func stateOf(on target) string {
	const observer = 998
	var state strings.Builder
	for _, key := range []string{"a", "b", "c", "h", "l", "z"} {
		on.send(observer, []string{"EVAL", "return {redis.call('type',KEYS[1]),redis.call('ttl',KEYS[1])}", "1", key})
		state.WriteString(on.receive(observer))
	}
	return state.String()
}

// generator makes random commands over what locks use. A draw in one place is as good as another: the point is that
// few keys, few values and few connections collide often.
type generator struct {
	*rand.Rand
	tracking bool
}

func newGenerator(seed uint64) generator { return generator{Rand: rand.New(rand.NewPCG(seed, 1))} }

func (g generator) pick(words ...string) string { return words[g.IntN(len(words))] }

// words are what stands in a line for one of several.
var words = map[string][]string{
	"KEY":     {"a", "b", "c"},
	"VALUE":   {"1", "10", "-3", "x", "token", "", "9223372036854775807", "007", "+5", " 1"},
	"SECONDS": {"100", "200", "3600", "0", "-1", "x", "9223372036854775807"},
	"MILLIS":  {"100000", "200000", "0", "-1", "x"},
	"ANY":     {"h", "l", "z", "a"},
	"ITEM":    {"1", "2", "x"},
}

// line is one of the lines, each a command in which a word may be one of several: a|b, or a name from words.
func (g generator) line(lines string) []string {
	args := strings.Fields(g.pick(strings.Split(strings.TrimSpace(lines), "\n")...))
	for i, arg := range args {
		if choice := words[arg]; choice != nil {
			args[i] = g.pick(choice...)
		} else {
			args[i] = g.pick(strings.Split(arg, "|")...)
		}
	}
	return args
}

const stringLines = `
	GET KEY
	SETNX KEY VALUE
	GETSET KEY VALUE
	DEL KEY KEY
	DEL a b c
	GETDEL KEY
	INCR KEY
	INCRBY KEY VALUE
	DECRBY KEY VALUE
	EXISTS KEY KEY KEY
	APPEND KEY VALUE
	STRLEN KEY
	MGET KEY KEY none
	MSETNX KEY VALUE KEY VALUE
	TYPE KEY
	RENAME|RENAMENX KEY KEY`

const expiryLines = `
	TTL KEY
	TTL KEY
	TTL KEY
	PERSIST KEY
	EXPIRE KEY SECONDS
	EXPIRE KEY SECONDS NX|XX|GT|LT|foo
	PEXPIRE KEY MILLIS
	GETEX KEY EX|PX 100000|200000|0
	GETEX KEY PERSIST
	SETEX|PSETEX KEY MILLIS VALUE`

const transactionLines = `
	MULTI
	MULTI
	EXEC
	EXEC
	EXEC
	WATCH KEY
	UNWATCH
	DISCARD`

const collectionLines = `
	HSET ANY f ITEM
	HGET ANY f
	HEXISTS ANY f|g
	HINCRBY ANY f ITEM
	HDEL ANY f
	HSETNX ANY f ITEM
	LPUSH ANY ITEM
	RPOP ANY
	LLEN ANY
	LRANGE ANY 0 -1
	ZADD ANY 1|2.5|x ITEM
	ZRANGE ANY 0 -1 WITHSCORES
	ZREM ANY ITEM
	ZRANK ANY ITEM
	LREM ANY 0 ITEM
	ZPOPMIN|ZCARD|HLEN|HGETALL|TTL|TYPE ANY`

const scriptLines = `
	SCRIPT LOAD SOURCE
	EVALSHA SHA 1 KEY VALUE
	EVAL_RO SOURCE 1 KEY VALUE
	SCRIPT EXISTS SHA x
	EVAL SOURCE 1|1|1|0|3|-1|x KEY VALUE`

// next returns a command and the connection that sends it.
func (g generator) next() (conn int, args []string) {
	families := 9
	if g.tracking {
		families++
	}
	switch g.IntN(families) {
	case 0, 1:
		args = g.line(stringLines)
	case 2:
		args = g.line(expiryLines)
	case 3, 4:
		args = g.setCommand()
	case 5:
		args = g.scriptCommand()
	case 6:
		args = g.line(transactionLines)
	case 7, 8:
		args = g.line(collectionLines)
	default:
		args = g.trackingCommand()
	}
	if g.IntN(40) == 0 { // a wrong number of words
		if g.IntN(2) == 0 && len(args) > 1 {
			args = args[:len(args)-1]
		} else {
			args = append(args, "extra")
		}
	}
	return 1 + g.IntN(3), args
}

func (g generator) setCommand() []string {
	args := g.line("SET KEY VALUE")
	for range g.IntN(4) {
		option := g.line("nx\nXX\nGET\nKEEPTTL\nEX SECONDS\nPX MILLIS\nPXAT 1|0|x")
		if g.tracking && option[0] == "PXAT" && option[1] == "1" {
			option[1] = "x" // a key that is over at once is told of twice by Redis, when it is set and when it is found
		}
		args = append(args, option...)
	}
	return args
}

func (g generator) scriptCommand() []string {
	bodies := []string{
		"if redis.call('get',KEYS[1]) == ARGV[1] then return redis.call('del',KEYS[1]) else return 0 end",
		"return redis.call('set',KEYS[1],ARGV[1],'NX','PX',100000)",
		"return redis.call('incr',KEYS[1])",
		"local r = redis.pcall('incr',KEYS[1]) if type(r) == 'table' then return r.err end return r",
		"return {redis.call('exists',KEYS[1]), redis.call('get',KEYS[1]), #ARGV, ARGV[1], false, 'x'}",
		"return redis.call('hset',KEYS[1],'f',ARGV[1])",
		"return redis.call('nosuch',KEYS[1])",
		"return redis.call('get')",
		"error('no')",
		"return 3.7",
		"redis.call('set',KEYS[1],0.1+0.2) return redis.call('get',KEYS[1])",
		"return cjson.encode({1,'a',{b=true}})",
	}
	body := g.pick(bodies...)
	args := g.line(scriptLines)
	for i, arg := range args {
		switch arg {
		case "SOURCE":
			args[i] = body
		case "SHA":
			args[i] = sha1Hex(body)
		}
	}
	return args
}

func (g generator) trackingCommand() []string {
	if g.IntN(4) == 0 {
		return g.line("CLIENT CACHING YES|NO")
	}
	args := g.line("CLIENT TRACKING ON|ON|ON|OFF")
	for range g.IntN(3) {
		args = append(args, g.pick("OPTIN", "OPTOUT", "BCAST", "NOLOOP", "NOLOOP"))
	}
	if g.IntN(4) == 0 {
		args = append(args, g.line("BCAST PREFIX KEY")...)
	}
	return args
}
