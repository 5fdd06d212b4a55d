package servers

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

func TestInject(t *testing.T) {
	redis, err := NewRedis([]string{"c1", "c2"}, redis.Options{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	zooKeeper, err := NewZooKeeper([]string{"client"}, zookeeper.Options{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	relay, err := NewRelay([]string{"c1"}, "127.0.0.1:6379", nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		server      *Server
		line, wrong string // nothing = it is taken
	}{
		{redis, "", ""},
		{redis, "# nothing yet", ""},
		{redis, "pause redis for 2s", ""},
		{redis, "pause redis for 2s at 3s", ""},
		{redis, "lose reply of c2>redis silent on c2 before EVALSHA #2", ""},
		{redis, "delay c1>redis by 1s", ""},
		{redis, "cut c1-redis for 1s", ""},
		{redis, "drop 5% of redis>c1 for 1s", ""},
		{zooKeeper, "drop 0.5%", ""},
		{redis, "slow redis>c2 by 1s for 3s", ""},
		{redis, "fail script of c1>redis at write #2 on c1 before EVAL", ""},
		{redis, "roll back redis by 1s", ""},
		{redis, "remove job on redis", ""},
		{zooKeeper, "expire session of client on client after CREATE", ""},
		{zooKeeper, "lose event of client>zookeeper", ""},
		{relay, "lose reply of c1>redis on c1 before SET", ""},
		{relay, "pause redis for 2s", ""},
		{relay, "restart redis", ""},

		{relay, "clock redis step +1h", "clock step: the Redis at 127.0.0.1:6379 is an external server"},
		{relay, "restart redis empty", "is an external server"},
		{relay, "remove job on redis", "is an external server"},
		{relay, "roll back redis by 1s", "is an external server"},
		{redis, "pause redis", `expected "for"`},
		{redis, "pause client for 2s", `there is no "client" here: write redis, or c1 for any client`},
		{redis, "pause holder for 2s", `there is no "holder" here`},
		{redis, "pause c1 for 2s", "c1 is an external program here: only redis can pause"},
		{redis, "lose release of c1", "the server does not know the lock"},
		{redis, "pause redis for 2s at deadline of c1", "the server does not know the lock"},
		{redis, "pause redis for 2s in section of c1", "the server does not know the lock"},
		{redis, "cut c1-c2 for 1s", "c1-c2: want c1>redis"},
		{redis, "lose reply of redis>c1", "redis>c1: want c1>redis"},
		{redis, "starve timers of c1 for 1s", "starve timers happens inside a client"},
		{redis, "fail over redis", "this server has no replicas"},
		{redis, "expire session of c1", "only a ZooKeeper client has a session"},
		{zooKeeper, "expire session of zookeeper", "expire session of client"},
		{zooKeeper, "roll back zookeeper by 1s", "roll back is for a Redis"},
	} {
		_, err := test.server.Inject(test.line)
		if (err == nil) != (test.wrong == "") || err != nil && !strings.Contains(err.Error(), test.wrong) {
			t.Errorf("%q: got %v, want %q", test.line, err, test.wrong)
		}
	}
}

// TestServe lets many programs in at once, restarts the server beneath them, and ends with the context.
func TestServe(t *testing.T) {
	struck := make(chan faults.Fault, 1)
	s, err := NewRedis([]string{"client"}, redis.Options{}, func(fault faults.Fault, _ string) { struck <- fault })
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- s.Serve(ctx, []net.Listener{listener}) }()

	const clients, each = 20, 50
	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			c, err := net.Dial("tcp", listener.Addr().String())
			if err != nil {
				t.Error(err)
				return
			}
			defer c.Close()
			answers := bufio.NewReader(c)
			for range each {
				fmt.Fprint(c, "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n")
				if answer, err := answers.ReadString('\n'); err != nil || answer[0] != ':' {
					t.Errorf("INCR: %q, %v", answer, err)
				}
			}
		})
	}
	all.Wait()
	armed, err := s.Inject("restart redis")
	if err != nil {
		t.Fatal(err)
	}
	<-armed
	if got := <-struck; got.Kind != faults.Restart {
		t.Errorf("%v has struck", got)
	}
	c, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	fmt.Fprint(c, "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n")
	want := fmt.Sprintf(":%d\r\n", clients*each+1)
	if got, err := bufio.NewReader(c).ReadString('\n'); got != want {
		t.Errorf("the last INCR: %q, %v, want %q", got, err, want)
	}
	stop()
	if err := <-served; err != nil {
		t.Error(err)
	}
}

func TestDroppedRequestIsResent(t *testing.T) {
	s, err := NewRedis([]string{"client"}, redis.Options{}, func(faults.Fault, string) {})
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = s.Serve(t.Context(), []net.Listener{listener}) }()
	c, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	replies := bufio.NewReader(c)
	expect := func(request, want string) {
		t.Helper()
		fmt.Fprint(c, request)
		got, err := replies.ReadString('\n')
		if got != want {
			t.Fatalf("%q: %q, %v, want %q", request, got, err, want)
		}
	}
	expect("*4\r\n$6\r\nPSETEX\r\n$1\r\nk\r\n$3\r\n150\r\n$1\r\nv\r\n", "+OK\r\n")
	armed, err := s.Inject("drop 100% of client>redis for 180ms")
	if err != nil {
		t.Fatal(err)
	}
	<-armed
	// No request arrives before the loss has ended, and by then the key has expired.
	expect("*2\r\n$6\r\nEXISTS\r\n$1\r\nk\r\n", ":0\r\n")
}

// TestRelay has a Redis behind another server, which loses the reply to one request of several that were sent at once.
func TestRelay(t *testing.T) {
	serve := func(s *Server, err error) (address string) {
		if err != nil {
			t.Fatal(err)
		}
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(context.Background())
		served := make(chan error, 1)
		go func() { served <- s.Serve(ctx, []net.Listener{listener}) }()
		t.Cleanup(func() {
			stop()
			if err := <-served; err != nil {
				t.Error(err)
			}
		})
		return listener.Addr().String()
	}
	behind := serve(NewRedis([]string{"client"}, redis.Options{}, nil))
	relay, err := NewRelay([]string{"client"}, behind, nil)
	front := serve(relay, err)
	armed, err := relay.Inject("lose reply of client>redis on client before INCR #3")
	if err != nil {
		t.Fatal(err)
	}
	<-armed
	for _, test := range []struct{ address, send, want string }{
		{front, strings.Repeat("*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n", 4), ":1\r\n:2\r\n"},
		{behind, "*2\r\n$3\r\nGET\r\n$1\r\nn\r\n*1\r\n$4\r\nQUIT\r\n", "$1\r\n3\r\n+OK\r\n"},
	} {
		c, err := net.Dial("tcp", test.address)
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		fmt.Fprint(c, test.send)
		if answer, _ := io.ReadAll(c); string(answer) != test.want { // until it is reset, or has quit
			t.Errorf("%q, want %q", answer, test.want)
		}
	}
}

// TestPage injects each fault that the page about servers lists, and examples of the other kinds.
func TestPage(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/servers.md")
	if err != nil {
		t.Fatal(err)
	}
	redis, _ := NewRedis([]string{"client"}, redis.Options{}, nil)
	zooKeeper, _ := NewZooKeeper([]string{"client"}, zookeeper.Options{}, nil)
	listed := regexp.MustCompile("(?m)^\\| `([^-`][^`]+)`").FindAllStringSubmatch(string(page), -1)
	lines := []string{
		"lose request of client>redis silent on client before EVALSHA",
		"delay client>redis by 2s on client before DEL",
		"delay reply of client>redis by 2s",
		"cut client>redis for 3s silent",
		"crash redis",
		"restart redis empty",
		"roll back redis by 1s",
		"fail script of client>redis at write #2 on client before EVALSHA",
		"evict job* on redis",
		"busy redis for 2s",
		"lose event of client>zookeeper",
	}
	for _, match := range listed {
		lines = append(lines, match[1])
	}
	for _, line := range lines {
		_, first := redis.Inject(line)
		if _, second := zooKeeper.Inject(line); first != nil && second != nil {
			t.Errorf("%s: %v; %v", line, first, second)
		}
	}
	if len(listed) < 4 {
		t.Errorf("only %d faults were found", len(listed))
	}
}

func TestClientsHaveNames(t *testing.T) {
	for _, names := range [][]string{nil, {""}, {"a b"}, {"holder"}, {"redis"}, {"c1", "c1"}} {
		if _, err := NewRedis(names, redis.Options{}, nil); err == nil {
			t.Errorf("%q are taken", names)
		}
	}
}
