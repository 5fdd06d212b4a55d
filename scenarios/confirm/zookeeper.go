package confirm

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"path"
	"regexp"
	"slices"
	"sort"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// ZooKeeper sends a real server what the simulated one was sent, frame by frame, and compares what comes back. The
// server must have no nodes, and has none afterwards.
//
// Time plays no part in that: where a session had run out, the real server is told to close it, which does the same to
// its nodes and to those who watch them.
func ZooKeeper(
	ctx context.Context, clock clockwork.Clock, address string, frames []runner.Frame,
) (*Result, error) {
	z := &zooKeeper{clock: clock, address: address, conns: map[uint64]*zooKeeperConn{}, sessions: map[int64]*session{}}
	if err := z.begin(); err != nil {
		return nil, err
	}
	defer z.close()
	for _, f := range frames {
		if ctx.Err() != nil {
			return nil, errors.New("interrupted")
		}
		if err := z.step(f); err != nil || z.result.Difference != "" {
			return &z.result, err
		}
	}
	return &z.result, nil
}

// zooKeeper is the state while a real server is asked.
type zooKeeper struct {
	clock    clockwork.Clock // for how long to wait for answers
	address  string
	third    *zk.Conn // for what none of the run's clients asks
	conns    map[uint64]*zooKeeperConn
	sessions map[int64]*session // by their ids in the run
	order    []int64            // of these
	zxids    [][2]int64         // transactions: of the run, and here
	result   Result
}

// session is one of the run, as the real server knows it.
type session struct {
	id       int64
	password []byte
	conn     *zooKeeperConn // the latest
}

// zooKeeperConn is the counterpart of a connection of the run.
type zooKeeperConn struct {
	net.Conn
	clock   clockwork.Clock
	asked   map[int32]zooKeeperRequest // without an answer yet, by number
	opened  bool                       // the first frame was sent
	greeted bool                       // and answered
	early   [][]byte                   // frames that came before it was their turn
}

type zooKeeperRequest struct {
	op   zookeeper.Op
	path string
}

// The numbers on the wire that matter here.
const (
	eventXid     = -1
	pingXid      = -2
	closingXid   = 1 << 30 // no client counts so far
	closeSession = -11
	auth         = 100
	setWatches   = 101
	setWatches2  = 105
)

// longSession is the time-out of all sessions, in milliseconds: nothing is to end by itself. A server may grant less.
const longSession = uint32(time.Hour / time.Millisecond)

type silence struct{}

func (silence) Printf(string, ...any) {}

// begin makes sure that the server is there and empty.
func (z *zooKeeper) begin() error {
	third, _, err := zk.Connect([]string{z.address}, answerTime, zk.WithLogger(silence{}))
	if err != nil {
		return err
	}
	z.third = third
	nodes, _, err := third.Children("/")
	if err != nil {
		third.Close()
		return fmt.Errorf("%s: no ZooKeeper responds there: %w", z.address, err)
	}
	if len(nodes) > 1 {
		third.Close()
		return fmt.Errorf("%s: it has nodes besides /zookeeper, and must be empty", z.address)
	}
	z.result.Server = "ZooKeeper" + z.version()
	return nil
}

// version is that of a server, with a space before it, if it says so.
func (z *zooKeeper) version() string {
	conn, err := net.DialTimeout("tcp", z.address, answerTime)
	if err != nil {
		return ""
	}
	defer conn.Close()
	_ = conn.SetDeadline(z.clock.Now().Add(answerTime))
	_, _ = io.WriteString(conn, "srvr")
	about, _ := io.ReadAll(conn)
	if version := regexp.MustCompile(`version:( [\d.]+)`).FindSubmatch(about); version != nil {
		return string(version[1])
	}
	return ""
}

// close ends all sessions and removes the nodes that are left.
func (z *zooKeeper) close() {
	for _, id := range z.order {
		z.end(id)
	}
	for _, c := range z.conns { // order-free: nothing is sent
		_ = c.Close()
	}
	if z.third != nil {
		z.remove("/")
		z.third.Close()
	}
}

// remove removes all nodes below a path but the server's own.
func (z *zooKeeper) remove(dir string) {
	children, _, _ := z.third.Children(dir)
	for _, name := range children {
		if node := path.Join(dir, name); node != "/zookeeper" {
			z.remove(node)
			_ = z.third.Delete(node, -1)
		}
	}
}

// step does what a frame says, or expects it.
func (z *zooKeeper) step(f runner.Frame) error {
	switch {
	case f.Expired != 0:
		z.result.skip("when sessions expire")
		z.end(f.Expired)
	case f.Made != "":
		_, err := z.third.Create(f.Made, nil, 0, zk.WorldACL(zk.PermAll))
		if !errors.Is(err, zk.ErrNodeExists) {
			return err
		}
	case f.Removed != "":
		return z.third.Delete(f.Removed, -1)
	case f.Reply:
		return z.expect(z.conns[f.Conn], f.Data)
	default:
		c := z.conns[f.Conn]
		if c == nil {
			conn, err := net.DialTimeout("tcp", z.address, answerTime)
			if err != nil {
				return err
			}
			c = &zooKeeperConn{Conn: conn, clock: z.clock, asked: map[int32]zooKeeperRequest{}}
			z.conns[f.Conn] = c
			z.result.Connections++
		}
		return z.send(c, slices.Clone(f.Data))
	}
	return nil
}

// send sends a frame with the real server's sessions and transactions in place of the run's.
func (z *zooKeeper) send(c *zooKeeperConn, frame []byte) error {
	if !c.opened {
		const lastZxid, timeout, id, password = 4, 12, 16, 28 // places in the frame
		c.opened = true
		binary.BigEndian.PutUint64(frame[lastZxid:], uint64(z.zxid(int64(binary.BigEndian.Uint64(frame[lastZxid:])))))
		binary.BigEndian.PutUint32(frame[timeout:], longSession)
		if known := z.sessions[int64(binary.BigEndian.Uint64(frame[id:]))]; known != nil {
			binary.BigEndian.PutUint64(frame[id:], uint64(known.id))
			copy(frame[password:], known.password)
		}
		return c.write(frame)
	}
	r := reader{rest: frame}
	xid, op := r.int32(), r.int32()
	if xid == pingXid {
		return nil
	}
	if op == auth {
		z.authenticate(r)
	}
	if op == setWatches || op == setWatches2 {
		const zxid = 8
		binary.BigEndian.PutUint64(frame[zxid:], uint64(z.zxid(int64(binary.BigEndian.Uint64(frame[zxid:])))))
	}
	c.asked[xid] = zooKeeperRequest{zookeeper.Op(op), r.string()}
	z.result.Requests++
	return c.write(frame)
}

// authenticate gives the clean-up client the credentials of an auth request, so that it can remove protected nodes.
func (z *zooKeeper) authenticate(request reader) {
	request.int32() // type
	if scheme, credentials := request.string(), request.buffer(); scheme == "digest" && credentials != nil {
		_ = z.third.AddAuth(scheme, credentials)
	}
}

// zxid is the real server's latest transaction when the run's had come to another.
func (z *zooKeeper) zxid(ofRun int64) int64 {
	i := sort.Search(len(z.zxids), func(i int) bool { return z.zxids[i][0] > ofRun })
	if i == 0 {
		return 0
	}
	return z.zxids[i-1][1]
}

// expect compares the next frame of a connection with that of the run.
func (z *zooKeeper) expect(c *zooKeeperConn, ofRun []byte) error {
	r := reader{rest: ofRun}
	xid := r.int32()
	if c.greeted && xid == pingXid {
		return nil
	}
	here, err := c.next()
	if err != nil {
		z.result.Difference = fmt.Sprintf("it does not reply (%v), and the simulated one does", err)
		return nil
	}
	if !c.greeted {
		c.greeted = true
		return z.greet(c, ofRun, here)
	}
	request, event := c.asked[xid], "the event of a watch"
	if xid != eventXid {
		delete(c.asked, xid)
		event = fmt.Sprintf("%s %s", request.op, visible.Line(request.path))
		h := reader{rest: here}
		h.int32()
		if zxid := r.int64(); zxid > 0 { // the reply to auth has none
			z.zxids = append(z.zxids, [2]int64{zxid, h.int64()})
		}
	}
	theirs := answer{owner: func(id int64) int64 { return z.inRun(id) }}
	if a, b := theirs.text(here, request), (answer{}).text(ofRun, request); a != b {
		z.result.Difference = fmt.Sprintf("%s: it replies %s, and the simulated one %s", event, visible.Short(a),
			visible.Short(b))
	}
	return nil
}

// greet takes note of a session that the server has begun, or gone on with.
func (z *zooKeeper) greet(c *zooKeeperConn, ofRun, here []byte) error {
	parse := func(frame []byte) (id int64, password []byte) {
		r := reader{rest: frame}
		r.int64() // version and time-out
		return r.int64(), r.buffer()
	}
	wanted, _ := parse(ofRun)
	id, password := parse(here)
	if (id == 0) != (wanted == 0) {
		word := map[bool]string{true: "refuses", false: "accepts"}
		z.result.Difference = fmt.Sprintf("it %s a session, and the simulated one %s it", word[id == 0], word[wanted == 0])
		return nil
	}
	if id == 0 {
		return nil
	}
	if z.sessions[wanted] == nil {
		z.order = append(z.order, wanted)
	}
	z.sessions[wanted] = &session{id, password, c}
	return nil
}

// inRun is the run's name of a session.
func (z *zooKeeper) inRun(id int64) int64 {
	for _, ofRun := range z.order {
		if z.sessions[ofRun].id == id {
			return ofRun
		}
	}
	return id
}

// end has the server close a session, over the connection that it has, or over a new one.
func (z *zooKeeper) end(ofRun int64) {
	s := z.sessions[ofRun]
	if s == nil || s.conn.close() {
		return
	}
	conn, err := net.DialTimeout("tcp", z.address, answerTime)
	if err != nil {
		return
	}
	defer conn.Close()
	c := &zooKeeperConn{Conn: conn, clock: z.clock}
	hello := binary.BigEndian.AppendUint32(make([]byte, 4+8), longSession)
	hello = binary.BigEndian.AppendUint64(hello, uint64(s.id))
	hello = append(binary.BigEndian.AppendUint32(hello, uint32(len(s.password))), s.password...)
	if c.write(hello) == nil {
		if _, err := c.next(); err == nil {
			c.close()
		}
	}
}

// close closes the session of the connection, and reports whether the server has done that.
func (c *zooKeeperConn) close() bool {
	request := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, closingXid), ^uint32(-closeSession-1))
	if c.write(request) != nil {
		return false
	}
	var before [][]byte
	for {
		frame, err := c.next()
		if err != nil {
			return false
		}
		if binary.BigEndian.Uint32(frame) == closingXid {
			c.early = before
			return true
		}
		before = append(before, frame)
	}
}

func (c *zooKeeperConn) write(frame []byte) error {
	_ = c.SetDeadline(c.clock.Now().Add(answerTime))
	_, err := c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
	return err
}

// answerTime is how long a server may take to answer.
const answerTime = 10 * time.Second

// next is the next frame that the server has sent.
func (c *zooKeeperConn) next() ([]byte, error) {
	if len(c.early) > 0 {
		frame := c.early[0]
		c.early = c.early[1:]
		return frame, nil
	}
	_ = c.SetDeadline(c.clock.Now().Add(answerTime))
	var length [4]byte
	if _, err := io.ReadFull(c, length[:]); err != nil {
		return nil, err
	}
	frame := make([]byte, min(binary.BigEndian.Uint32(length[:]), 64<<20))
	_, err := io.ReadFull(c, frame)
	return frame, err
}

// answer renders answers so that those of two servers can be compared: without times and transactions.
type answer struct {
	owner func(id int64) int64 // the run's name of a session; nil = it is that
}

func (a answer) text(frame []byte, request zooKeeperRequest) string {
	r := reader{rest: frame}
	xid := r.int32()
	r.int64() // the transaction
	code := zookeeper.Code(r.int32())
	switch {
	case xid == eventXid:
		return fmt.Sprintf("event %d in state %d of %s", r.int32(), r.int32(), r.string())
	case code != zookeeper.OK:
		return code.String()
	case request.path == "/": // what else the server has been used for shows there
		return "ok"
	}
	return "ok" + a.body(&r, request.op)
}

// body renders what answers a request of a kind, by its number on the wire.
func (a answer) body(r *reader, op zookeeper.Op) (text string) {
	switch op {
	case 1, 9: // create, sync
		return " " + r.string()
	case 15, 19, 21: // other creates
		return " " + r.string() + a.stat(r)
	case 3, 5, 7: // exists, setData, setACL
		return a.stat(r)
	case 6: // getACL
		for range r.int32() {
			text += fmt.Sprintf(" %d:%s:%s", r.int32(), r.string(), r.string())
		}
		text += a.stat(r)
	case 104: // getAllChildrenNumber
		return fmt.Sprintf(" %d", r.int32())
	case 4: // getData
		return fmt.Sprintf(" %q%s", r.buffer(), a.stat(r))
	case 8, 12, 103: // getChildren, getEphemerals
		for range r.int32() {
			text += " " + r.string()
		}
		if op == 12 {
			text += a.stat(r)
		}
	case 14, 22: // multi, multiRead
		for !r.short {
			kind, done, code := r.int32(), r.byte(), r.int32()
			if done != 0 {
				break
			}
			text += fmt.Sprintf("; %s %s", zookeeper.Op(kind), zookeeper.Code(code))
			if kind == -1 {
				r.int32()
			} else {
				text += a.body(r, zookeeper.Op(kind))
			}
		}
	}
	return text
}

// stat renders what is to be said of a node.
func (a answer) stat(r *reader) string {
	for range 4 {
		r.int64() // two transactions and two times
	}
	version, children, access := r.int32(), r.int32(), r.int32()
	owner := r.int64()
	if a.owner != nil {
		owner = a.owner(owner)
	}
	bytes, nodes := r.int32(), r.int32()
	r.int64() // a transaction
	return fmt.Sprintf(" (versions %d %d %d, session %#x, bytes %d, children %d)", version, children, access,
		uint64(owner), bytes, nodes)
}

// reader reads the values of a frame. Past its end all are zero.
type reader struct {
	rest  []byte
	short bool
}

func (r *reader) take(n int) []byte {
	if n < 0 || n > len(r.rest) {
		r.short, r.rest = true, nil
		return make([]byte, 8)
	}
	taken := r.rest[:n]
	r.rest = r.rest[n:]
	return taken
}

func (r *reader) byte() byte     { return r.take(1)[0] }
func (r *reader) int32() int32   { return int32(binary.BigEndian.Uint32(r.take(4))) }
func (r *reader) int64() int64   { return int64(binary.BigEndian.Uint64(r.take(8))) }
func (r *reader) string() string { return string(r.buffer()) }

// buffer reads bytes with their length before them; -1 is none.
func (r *reader) buffer() []byte {
	n := int(r.int32())
	if n < 0 || n > len(r.rest) {
		return nil
	}
	return r.take(n)
}
