package realserver

import (
	"bufio"
	"context"
	"encoding/binary"
	"net"
	"net/netip"
)

// relay is a port of a node at which the network takes connections over.
type relay struct {
	port    int
	connect func(accepted net.Conn) (*stream, error)
}

// stream is a connection that passes through a relay.
type stream struct {
	link
	accepted, dialed net.Conn
}

// inbound forwards to another port of the node. The source address of a connection tells which node has made it.
func (n *Node) inbound(port, target int) relay {
	return relay{port, func(accepted net.Conn) (*stream, error) {
		return n.network.open(accepted, n.network.nodeAt(accepted.RemoteAddr().String()), n.address(target))
	}}
}

// outbound is a SOCKS4 proxy for the node's own connections, because ZooKeeper cannot choose its source address.
func (n *Node) outbound(port int) relay {
	const granted = 90
	return relay{port, func(accepted net.Conn) (*stream, error) {
		var request struct {
			Version, Command uint8
			Port             uint16
			IP               [4]byte
		}
		if err := binary.Read(accepted, binary.BigEndian, &request); err != nil {
			return nil, err
		}
		if _, err := bufio.NewReader(accepted).ReadString(0); err != nil { // the user's name
			return nil, err
		}
		s, err := n.network.open(accepted, n, netip.AddrPortFrom(netip.AddrFrom4(request.IP), request.Port).String())
		if err == nil {
			_, _ = accepted.Write([]byte{1: granted, 7: 0}) // forward notices a broken connection
		}
		return s, err
	}}
}

func (n *Network) open(accepted net.Conn, from *Node, target string) (*stream, error) {
	dialed, err := n.dial(n.t.Context(), &net.Dialer{}, from, target)
	return &stream{link{from, n.nodeAt(target)}, accepted, dialed}, err
}

// serve runs a relay until the listener is closed.
func (n *Network) serve(listener net.Listener, r relay) {
	for {
		accepted, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer accepted.Close()
			if s, err := r.connect(accepted); err == nil {
				n.forward(n.t.Context(), s)
			}
		}()
	}
}

func (n *Network) forward(ctx context.Context, s *stream) {
	n.mutex.Lock()
	n.streams[s] = true
	n.mutex.Unlock()
	go n.copy(ctx, s.link, s.dialed, s.accepted)
	n.copy(ctx, s.link, s.accepted, s.dialed)
	n.mutex.Lock()
	delete(n.streams, s)
	n.mutex.Unlock()
}

// copy forwards one direction of a stream. A cut also holds back the end of the stream.
func (n *Network) copy(ctx context.Context, l link, to, from net.Conn) {
	defer to.Close()
	for buffer := make([]byte, 8<<10); ; {
		size, err := from.Read(buffer)
		if n.awaitLink(ctx, l) != nil || err != nil {
			return
		}
		if _, err := to.Write(buffer[:size]); err != nil {
			return
		}
	}
}
