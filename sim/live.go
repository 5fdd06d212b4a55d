package sim

import (
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"slices"
	"sync"
	"sync/atomic"
)

// NewLive returns a world in real time, outside of any test. Its machines are services, and other programs are their
// clients, see Node.Forward. Once Serve runs, all that is done to the world has to go through Process.Do.
func NewLive(config Config) *World {
	config.RuntimeTimers, config.MaxEvents = true, math.MaxUint64
	w := newWorld(config, new(atomic.Int64))
	w.live, w.trace.mode = true, ended
	return w
}

// Serve runs a live world until ctx ends, which is no error.
func (w *World) Serve(ctx context.Context) error {
	stop := context.AfterFunc(ctx, func() { w.fail(ctx.Err()) })
	defer stop()
	w.RunUntil(farFuture, nil)
	if ctx.Err() != nil {
		return nil
	}
	return w.Failed()
}

// Framer is a Service that other programs can talk to.
type Framer interface {
	Service
	// Frame returns the length of the first request of a stream: 0 while it has not arrived in full, and that of all there
	// is when it cannot be read. It may be called from any goroutine.
	Frame(stream []byte) int
}

// Forward lets programs outside of a live world take the place of a program on this machine: whoever connects to the
// listener has a connection from here to the server. Each request is a message of its own, also in a pipeline, so that
// a fault can pick it. It returns when ctx ends, which is no error, or when the listener fails.
func (n *Node) Forward(ctx context.Context, listener net.Listener, server *Node) error {
	framer, ok := server.service.(Framer)
	if !ok {
		return fmt.Errorf("%s is not for other programs", server.name)
	}
	stop := context.AfterFunc(ctx, func() { _ = listener.Close() })
	defer stop()
	for {
		c, err := listener.Accept()
		if err != nil {
			if ctx.Err() != nil {
				return nil
			}
			return err
		}
		v := &visitor{outbox: newOutbox(), socket: c}
		v.relay, _ = server.service.(*Relay)
		go v.drain(c)
		go func() {
			stop := context.AfterFunc(ctx, func() { _ = c.Close() })
			defer stop()
			n.process.Do(0, func() { v.conn = n.Connect(server, v) })
			v.forward(n.process, framer)
		}()
	}
}

// visitor is the connection of a program outside of the world: the session at the client's end.
type visitor struct {
	*outbox
	socket net.Conn

	// What follows is the engine's.
	conn  *ServiceConn // nil until it has begun
	early []func()     // what the program did before the server has granted the connection
	relay *Relay       // nil where the server answers at once
	asks  bool         // a request is on its way that the relay has not answered
	next  [][]byte     // requests that wait for that
}

// do runs f once there is a connection.
func (v *visitor) do(f func()) {
	if v.conn.end.opened {
		f()
	} else {
		v.early = append(v.early, f)
	}
}

func (v *visitor) opened() {
	for _, f := range v.early {
		f()
	}
	v.early = nil
}

// forward hands on what the program sends until it hangs up.
func (v *visitor) forward(process *Process, framer Framer) {
	var stream []byte
	buffer := make([]byte, 16<<10)
	for {
		n, err := v.socket.Read(buffer)
		stream = append(stream, buffer[:n]...)
		for length := framer.Frame(stream); length > 0; length = framer.Frame(stream) {
			request := slices.Clone(stream[:length])
			stream = stream[length:]
			process.Do(0, func() { v.do(func() { v.send(request) }) })
		}
		if err != nil {
			process.Do(0, func() { v.do(v.conn.Close) })
			v.Close()
			return
		}
	}
}

// send sends a request. Behind a relay it waits for the answer to the one before, so that a fault finds the reply that
// it means.
func (v *visitor) send(request []byte) {
	if v.relay != nil && v.asks {
		v.next = append(v.next, request)
		return
	}
	v.asks = true
	v.conn.Write(request)
}

// Command is for the direct transport only.
func (v *visitor) Command([]string) (reply any, raw []byte, later bool) {
	panic("sim: a visitor is no server")
}

// Bytes takes what the server sends.
func (v *visitor) Bytes(p []byte) {
	v.Write(p)
	if v.relay == nil || v.relay.Unasked(p) {
		return
	}
	v.asks = false
	if len(v.next) > 0 {
		request := v.next[0]
		v.next = v.next[1:]
		v.send(request)
	}
}

// Closed ends the connection as it ended in the world: in good order or by a reset. What has arrived before still goes
// out first, or a fault would lose more replies than it names.
func (v *visitor) Closed() {
	if wasCut := v.conn == nil || v.conn.end.closed; wasCut {
		if tcp, ok := v.socket.(*net.TCPConn); ok {
			_ = tcp.SetLinger(0) // so that closing it sends a reset
		}
	}
	v.Close()
}

// outbox is what is to be sent over a real connection: it waits here for a goroutine of its own, so that a peer that
// does not read holds up nobody else.
type outbox struct {
	wake chan struct{}

	mutex  sync.Mutex
	bytes  []byte
	closed bool
}

func newOutbox() *outbox { return &outbox{wake: make(chan struct{}, 1)} }

// maxOutbox is what a client may leave unread before it is cut off.
const maxOutbox = 64 << 20

// Write adds to what is to be sent. It never waits, and p may be used again.
func (o *outbox) Write(p []byte) {
	o.mutex.Lock()
	if !o.closed {
		o.bytes = append(o.bytes, p...)
	}
	if len(o.bytes) > maxOutbox {
		o.bytes, o.closed = nil, true
	}
	o.mutex.Unlock()
	signal(o.wake)
}

// Close ends the connection behind what was written.
func (o *outbox) Close() {
	o.mutex.Lock()
	o.closed = true
	o.mutex.Unlock()
	signal(o.wake)
}

// drain sends what is in the outbox until it is closed and empty, and then closes the connection.
func (o *outbox) drain(c io.WriteCloser) {
	defer c.Close()
	var spare []byte
	for {
		o.mutex.Lock()
		bytes, closed := o.bytes, o.closed
		o.bytes = spare[:0]
		o.mutex.Unlock()
		if len(bytes) > 0 {
			if _, err := c.Write(bytes); err != nil {
				o.Close()
				return
			}
			spare = bytes
			continue
		}
		spare = bytes
		if closed {
			return
		}
		<-o.wake
	}
}
