package zklock_test

import (
	"io"
	"net"
	"slices"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/zklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// A user's wrapper of the connection has no Multi. Its renewals must need a quorum too.
func TestRenewalWithoutMulti(t *testing.T) {
	long.ForRelease(t)
	network := realserver.NewNetwork(t)
	servers := network.Ensemble(4 * tick)
	conn, env := connect(t, servers[0].Direct)
	env.ZooKeeper = struct{ impl.ZooKeeper }{conn}
	lock, err := zklock.NewRepaired(env, settings("/job"))
	must(t, err)
	must(t, lock.Lock(t.Context()))
	first := lock.Deadline()
	realserver.Await(t, "a renewal", func() bool { return lock.Deadline().After(first) })
	network.Partition(servers[0].Node)
	partitioned := time.Now()
	<-lock.Lost()
	if kept := lock.Deadline().Sub(partitioned); kept > sessionLimit*3/4 {
		t.Errorf("the leader alone has extended the hold until %v after the partition", kept)
	}
}

func TestConnectionEndsAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		received := make(chan string)
		go func() {
			_, _ = server.Write([]byte{11: 90}) // grants 90 ms
			data, _ := io.ReadAll(server)
			received <- string(data)
		}()
		dial, _ := zklock.WatchTimeout(func(string, string, time.Duration) (net.Conn, error) { return client, nil })
		conn, err := dial("", "", 0)
		must(t, err)
		_, err = conn.Read(make([]byte, 12))
		must(t, err)
		for i, millis := range []time.Duration{0, 30, 30, 50} {
			time.Sleep(millis * time.Millisecond)
			_, _ = conn.Write([]byte{'a' + byte(i)})
		}
		if got := <-received; got != "abc" {
			t.Errorf("the server has received %q, want abc", got)
		}
	})
}

func TestWatchEventsDoNotKeepAConnection(t *testing.T) {
	handshake := []byte{3: 8, 11: 90} // grants 90 ms
	event, pong := []byte{3: 6, 255, 255, 255, 255, 0, 0}, []byte{3: 4, 255, 255, 255, 254}
	for _, wrap := range []func(io.Reader) io.Reader{iotest.OneByteReader, iotest.HalfReader} {
		synctest.Test(t, func(t *testing.T) {
			client, server := net.Pipe()
			inTime := [][]byte{handshake, event, slices.Concat(pong, event), pong, event, event}
			go func() {
				for _, frames := range inTime {
					_, _ = server.Write(frames)
					time.Sleep(25 * time.Millisecond)
				}
				_, _ = server.Write(pong)
				_ = server.Close()
			}()
			dial, _ := zklock.WatchTimeout(func(string, string, time.Duration) (net.Conn, error) { return client, nil })
			conn, err := dial("", "", 0)
			must(t, err)
			got, err := io.ReadAll(wrap(conn))
			if want := slices.Concat(inTime...); err == nil || !slices.Equal(got, want) {
				t.Errorf("got %v and %v, want %v and an error", got, err, want)
			}
		})
	}
}

// The catalogue's Locker also runs on a wrapper that has neither Multi nor CreateContainer.
func TestLockerWithoutMulti(t *testing.T) {
	long.ForChange(t)
	conn, env := connect(t, startOurs(t))
	env.ZooKeeper = struct{ impl.ZooKeeper }{conn}
	lock, err := lookUp(t, "zk/locker").New(env, settings("/job"))
	must(t, err)
	must(t, lock.Lock(t.Context()))
	leased := lock.(impl.Leased)
	first := leased.Deadline()
	next, acquired := lock.(interface{ For(impl.Owner) impl.Lock }).For(impl.Owner{}), make(chan error)
	go func() { acquired <- next.Lock(t.Context()) }()
	realserver.Await(t, "a renewal", func() bool { return leased.Deadline().After(first) })
	must(t, lock.Unlock(t.Context()))
	must(t, <-acquired)
	must(t, next.Unlock(t.Context()))
}
