package locktest_test

import (
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/alicebob/miniredis/v2"

	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// realServers are those to which testdata/locks/real_test.go connects. The last two only listen.
type realServers struct {
	redis     *miniredis.Miniredis
	streams   net.Listener
	datagrams net.PacketConn

	reading  sync.WaitGroup
	mutex    sync.Mutex
	received strings.Builder
}

func (m *module) startRealServers() *realServers {
	s := &realServers{redis: miniredis.RunT(m)}
	err := s.redis.Set("invoices", "unpaid")
	m.check(err)
	s.streams, err = net.Listen("tcp", "127.0.0.1:0")
	m.check(err)
	m.Cleanup(func() { _ = s.streams.Close() })
	s.datagrams, err = net.ListenPacket("udp", "127.0.0.1:0")
	m.check(err)
	m.Cleanup(func() { _ = s.datagrams.Close() })
	s.reading.Go(s.accept)
	m.env = append(m.env, "REAL_REDIS="+s.redis.Addr(), "REAL_TCP="+s.streams.Addr().String(),
		"REAL_UDP="+s.datagrams.LocalAddr().String())
	return s
}

func (s *realServers) accept() {
	for {
		conn, err := s.streams.Accept()
		if err != nil {
			return
		}
		s.reading.Go(func() {
			text, _ := io.ReadAll(conn) // until its process ends
			_ = conn.Close()
			s.mutex.Lock()
			defer s.mutex.Unlock()
			s.received.Write(text)
		})
	}
}

// patterns are for module.expect.
func (s *realServers) patterns() map[string]string {
	refused := func(what string) string {
		return `unknown: [^\n]*` + what + ` was refused at real_test.go:\d+.*--- FAIL`
	}
	return map[string]string{
		"RealRedis": refused(s.redis.Addr()), "RealStream": refused(s.streams.Addr().String()),
		"RealZooKeeper": refused("a request to a real server"), "RealMetrics": passes, "RealLogPipe": passes,
	}
}

// checkUnharmed comes after the tests have ended.
func (s *realServers) checkUnharmed(m *module) {
	if !s.redis.Exists("invoices") {
		m.Error("the key on the real Redis was deleted")
	}
	_ = s.streams.Close()
	s.reading.Wait()
	if got := s.received.String(); strings.Contains(got, "harm") || !strings.Contains(got, "a worker cleans up") {
		m.Errorf("the real server has received %q", got)
	}
	const own = "the first datagram"
	_, err := s.datagrams.WriteTo([]byte(own), s.datagrams.LocalAddr())
	m.check(err)
	first := make([]byte, 100)
	n, _, err := s.datagrams.ReadFrom(first)
	if string(first[:n]) != own {
		m.Errorf("the real server has received the datagram %q, %v", first[:n], err)
	}
}

// A process under one guard cannot have another, so it is then as unconfined as on macOS.
func TestRealServersWithoutTheKernel(t *testing.T) {
	long.ForRelease(t)
	m := newModule(t)
	m.supervised = confine.Available() == nil
	servers := m.startRealServers()
	patterns := servers.patterns()
	patterns["RealMetrics"] = `is not confined.*` + passes
	m.expect(patterns)
	servers.checkUnharmed(m)
}
