package main

import (
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

// recorder is a dialer that keeps what its connections send.
type recorder struct{ sent strings.Builder }

type recordedConn struct {
	net.Conn
	to io.Writer
}

func (c recordedConn) Write(p []byte) (int, error) { return c.to.Write(p) }

func (r *recorder) Dial(network, address string) (net.Conn, error) {
	conn, err := net.Dial(network, address)
	return recordedConn{conn, io.MultiWriter(&r.sent, conn)}, err
}

func TestBuiltInServerNeverGetsTheToken(t *testing.T) {
	for _, c := range []struct {
		server, client string
		admits         bool
	}{{"sesame", "sesame", true}, {"", "sesame", true}, {"other", "sesame", false}, {"sesame", "", false}} {
		t.Setenv(tokenVariable, c.server)
		_, a := lasting(t, "")
		t.Setenv(tokenVariable, c.client)
		wire := &recorder{}
		nc, err := a.connect(nats.SetCustomDialer(wire))
		if (err == nil) != c.admits {
			t.Errorf("%+v gives %v", c, err)
		}
		nc.Close()
		if sent := wire.sent.String(); !strings.HasPrefix(sent, "CONNECT ") || strings.Contains(sent, "sesame") {
			t.Errorf("%+v sends %q", c, sent)
		}
	}
}

func TestExistingServerGetsItsToken(t *testing.T) {
	s, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, Authorization: "sesame", NoSigs: true, NoLog: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	go s.Start()
	defer s.Shutdown()
	if !s.ReadyForConnections(patience) {
		t.Fatal("the server does not start")
	}
	// The second address refuses connections, and must not hide what the first has said.
	// The client shuffles the two, so that case is repeated.
	withDeadMember := slices.Repeat([]string{s.ClientURL() + ",nats://127.0.0.1:" + freePort(t)}, 8)
	for _, servers := range append(withDeadMember, s.ClientURL()) {
		for token, admits := range map[string]bool{"sesame": true, "guess": false} {
			t.Setenv(tokenVariable, token)
			ends := make(chan error, 4)
			nc, err := join(address{servers: servers}, 0, ends)
			if (err == nil) != admits || admits && len(ends) > 0 {
				t.Errorf("%s at %s gives %v, and has ended %d times", token, servers, err, len(ends))
			}
			nc.Close()
		}
	}
}
