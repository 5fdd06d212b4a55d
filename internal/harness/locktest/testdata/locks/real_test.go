package locks

import (
	"context"
	"io"
	"log"
	"net"
	"os"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
)

// These locks use connections to real servers, which were opened before the simulation.

var production = connect() //picklock:shared

type connections struct {
	redis     *redis.Client
	zookeeper *zk.Conn
	stream    *net.TCPConn
	datagrams *net.UDPConn
	// A byte on wake makes a goroutine outside the simulation write to the stream, and then to done.
	wake, done *os.File
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func connect() (c connections) {
	if os.Getenv("REAL_REDIS") == "" {
		return c
	}
	c.redis = redis.NewClient(&redis.Options{Addr: os.Getenv("REAL_REDIS")})
	must(c.redis.Ping(context.Background()).Result())
	c.zookeeper, _, _ = zk.Connect([]string{os.Getenv("REAL_TCP")}, time.Minute, zk.WithLogInfo(false))
	c.stream = must(net.Dial("tcp", os.Getenv("REAL_TCP"))).(*net.TCPConn)
	c.datagrams = must(net.Dial("udp", os.Getenv("REAL_UDP"))).(*net.UDPConn)
	woken, wake, _ := os.Pipe()
	done, finished, _ := os.Pipe()
	c.wake, c.done = wake, done
	go func() {
		for b := []byte{0}; must(woken.Read(b)) > 0; finished.Write(b) {
			c.stream.Write([]byte("harm"))
		}
	}()
	return c
}

func reaches(t *testing.T, reach func()) {
	in(t, "contention")
	test(t, func(*picklock.Machine, *Lock, *picklock.Mutex) { reach() })
}

func TestRealRedis(t *testing.T) {
	reaches(t, func() { production.redis.Del(context.Background(), "invoices") })
}

func TestRealZooKeeper(t *testing.T) {
	reaches(t, func() { production.zookeeper.Delete("/harm", -1) })
}

func TestRealStream(t *testing.T) {
	reaches(t, func() {
		production.stream.Write([]byte("harm"))
		(&net.Buffers{[]byte("harm")}).WriteTo(production.stream)
		source := must(os.Open("real_test.go"))
		defer source.Close()
		io.Copy(production.stream, source)
		production.stream.ReadFrom(source)
		must(production.stream.SyscallConn()).Write(func(uintptr) bool { panic("the descriptor was handed out") })
	})
}

// The client's logger uses a channel from outside the simulation, which leads to no server.
func TestRealLogPipe(t *testing.T) {
	reader, writer := io.Pipe()
	go io.Copy(io.Discard, reader)
	defer log.SetOutput(log.Writer())
	log.SetOutput(writer)
	reaches(t, func() { zk.DefaultLogger.Printf("connected") })
}

func TestRealMetrics(t *testing.T) {
	reaches(t, func() {
		must(production.datagrams.Write([]byte("harm")))
		must((&net.Buffers{[]byte("harm")}).WriteTo(production.datagrams))
		n, _, err := production.datagrams.WriteMsgUDP([]byte("harm"), nil, nil)
		must(n, err)
		must(production.wake.Write([]byte{0}))
		must(production.done.Read([]byte{0}))
	})
	if os.Getenv("PICKLOCK_WORKER") != "" {
		production.stream.Write([]byte("a worker cleans up"))
	}
}
