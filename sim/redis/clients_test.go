package redis

import (
	"net"
	osexec "os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// netPort writes to a connection of the real network.
type netPort struct{ net.Conn }

func (p netPort) Write(b []byte)  { _, _ = p.Conn.Write(b) }
func (netPort) Reply(any, []byte) {}
func (netPort) Push(any, []byte)  {}
func (p netPort) Close()          { _ = p.Conn.Close() }

// listen serves a server on a free port of loopback until the test is over.
func listen(t *testing.T, s *server) (port string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	var mutex sync.Mutex
	serve := func(id uint64, wire net.Conn) {
		mutex.Lock()
		c := s.connect(id, netPort{wire})
		mutex.Unlock()
		buffer := make([]byte, 4096)
		for {
			n, err := wire.Read(buffer)
			mutex.Lock()
			if c.Bytes(buffer[:n]); err != nil {
				c.Closed()
			}
			mutex.Unlock()
			if err != nil {
				return
			}
		}
	}
	go func() {
		for id := uint64(1); ; id++ {
			wire, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(id, wire)
		}
	}()
	_, port, _ = net.SplitHostPort(listener.Addr().String())
	return port
}

// TestRedisCLI has redis-cli greet the server, which asks it for the documentation of its commands.
func TestRedisCLI(t *testing.T) {
	path := long.Program(t, "redis-cli")
	cli := osexec.Command(path, "-p", listen(t, newServer(config{now: time.Now})))
	cli.Stdin = strings.NewReader("SET lock a\nGET lock\nCLIENT LIST\nINFO\n")
	out, err := cli.CombinedOutput()
	for _, want := range []string{"OK\n", "a\n", "cmd=client|list", "cluster_enabled:0"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("%v, want %q:\n%s", err, want, out)
		}
	}
}
