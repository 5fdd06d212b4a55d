package runner

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// ReplyText renders a decoded reply, or an error that was answered, so that those of two servers can be compared.
func ReplyText(reply any) string { return fmt.Sprint(reply) }

// exchanges keeps what one Redis machine was asked and answered.
type exchanges struct {
	run       *run
	machine   *redis.Machine
	queued    [][]string           // what the transaction under way has executed
	deadlines map[string]time.Time // until when keys live, since the latest exchange
}

// listen has a machine that is about to be made keep its exchanges.
func (x *exchanges) listen(options *redis.Options) {
	onCommand, onRestart := options.OnCommand, options.OnRestart
	options.OnCommand = func(e redis.Executed) {
		onCommand(e)
		x.executed(e)
	}
	options.OnRestart = func(p *sim.Process) {
		onRestart(p)
		x.add(Exchange{Args: []string{"SCRIPT", "FLUSH"}, Reply: "OK"})
		if len(x.machine.Keys()) == 0 {
			x.add(Exchange{Args: []string{"FLUSHDB"}, Reply: "OK"})
		}
	}
}

func (x *exchanges) executed(e redis.Executed) {
	if e.Nested {
		x.queued = append(x.queued, slices.Clone(e.Args))
		return
	}
	exchange := Exchange{Conn: e.Conn, Args: slices.Clone(e.Args), Reply: ReplyText(e.Reply())}
	if c := x.run.recorder.clients[e.Conn]; c != nil {
		exchange.Client = c.node.Name()
		exchange.Section = x.run.recorder.log.Arrived(e.Conn).Role == faults.Write
	}
	if strings.EqualFold(e.Args[0], "EXEC") {
		exchange.Queued = x.queued
	}
	x.queued = nil
	x.add(exchange)
}

// add adds an exchange of this instant.
func (x *exchanges) add(e Exchange) {
	if x.run.recording.Recovery.Begun && !x.run.recordsRecovery {
		return
	}
	e.At, e.Server, e.Clock = x.run.world.Now(), x.machine.Node().Name(), x.machine.Node().Wall()
	e.Left = map[string]time.Duration{}
	for key, deadline := range x.deadlines { // order-free: it fills a map
		e.Left[key] = deadline.Sub(e.Clock.Truncate(time.Millisecond))
	}
	x.deadlines = x.machine.Deadlines()
	o := x.run.recording.Outcome
	o.Exchanges = append(o.Exchanges, e)
}

// listen has a ZooKeeper machine that is about to be made keep its frames.
func (z *zooKeeper) listen(options *zookeeper.Options) {
	o := z.run.recording.Outcome
	add := func(f Frame) {
		if !z.run.recording.Recovery.Begun || z.run.recordsRecovery {
			o.Frames = append(o.Frames, f)
		}
	}
	type way struct {
		conn  uint64
		leave bool
	}
	open := map[way][]byte{} // of a frame that is not complete
	options.OnBytes = func(conn uint64, leave bool, bytes []byte) {
		const header = 4
		w := way{conn, leave}
		rest := append(open[w], bytes...)
		for len(rest) >= header && len(rest)-header >= int(binary.BigEndian.Uint32(rest)) {
			end := header + int(binary.BigEndian.Uint32(rest))
			add(Frame{Conn: conn, Reply: leave, Data: slices.Clone(rest[header:end])})
			rest = rest[end:]
		}
		open[w] = rest
	}
	onRequest := options.OnRequest
	options.OnRequest = func(e zookeeper.Executed) {
		onRequest(e)
		switch op := e.Op.String(); {
		case op == "expire":
			add(Frame{Expired: e.Session})
		case e.Conn == 0 && e.Created != "":
			add(Frame{Made: e.Created})
		case e.Conn == 0 && e.Path != "" && e.Err == zookeeper.OK:
			add(Frame{Removed: e.Path})
		}
	}
}

// Renewal is the first exchange that gave a key more time to live than it had.
func Renewal(exchanges []Exchange) (renewal Exchange, found bool) {
	const jitter = 5 * time.Millisecond // of deadlines in whole milliseconds that were computed twice
	for i, x := range exchanges {
		at := slices.IndexFunc(exchanges[i+1:], func(later Exchange) bool { return later.Server == x.Server })
		if at < 0 || x.Section {
			continue
		}
		next := exchanges[i+1+at]
		for key, left := range x.Left { // order-free: whichever key it is, it is the same exchange
			if later, lives := next.Left[key]; lives && left > 0 && next.Clock.Add(later).Sub(x.Clock.Add(left)) > jitter {
				return x, true
			}
		}
	}
	return renewal, false
}
