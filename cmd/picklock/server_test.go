package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// faultyServer is "picklock server ... --faults -" as another program drives it.
type faultyServer struct {
	t       *testing.T
	address string
	in      *io.PipeWriter
	out     *bufio.Reader
}

func startServer(t *testing.T, kind string) *faultyServer {
	in, input := io.Pipe()
	output, out := io.Pipe()
	code := make(chan int, 1)
	go func() {
		code <- execute(context.Background(), []string{"server", kind, "--port", "0", "--faults", "-"},
			streams{in, out, io.Discard})
		out.Close()
	}()
	s := &faultyServer{t: t, in: input, out: bufio.NewReader(output)}
	t.Cleanup(func() {
		input.Close()
		if got := <-code; got != 0 {
			t.Errorf("at the end of its input it exits with %d", got)
		}
	})
	_, s.address, _ = strings.Cut(s.line(), " for client on ")
	return s
}

func (s *faultyServer) line() string {
	s.t.Helper()
	line, err := s.out.ReadString('\n')
	if err != nil {
		s.t.Fatal(err)
	}
	return strings.TrimSpace(line)
}

// fault sends a line and returns the answer.
func (s *faultyServer) fault(line string) string {
	s.t.Helper()
	fmt.Fprintln(s.in, line)
	return s.line()
}

func (s *faultyServer) inject(line string) {
	s.t.Helper()
	if answer := s.fault(line); answer != "ok" {
		s.t.Fatalf("%s: %s", line, answer)
	}
}

func TestServerRedis(t *testing.T) {
	s := startServer(t, "redis")
	c := redis.NewClient(&redis.Options{Addr: s.address, MaxRetries: -1})
	defer c.Close()
	if err := c.Ping(t.Context()).Err(); err != nil {
		t.Fatal(err)
	}

	s.inject("lose reply of client>redis on client before SET")
	if err := c.Set(t.Context(), "a", "1", time.Minute).Err(); err == nil {
		t.Error("the reply to SET has come")
	}
	if got := c.Get(t.Context(), "a").Val(); got != "1" {
		t.Errorf("after it the key holds %q", got)
	}

	s.inject("lose reply of client>redis on client before SET #2") // of a pipeline, in which it is no segment of its own
	pipe := c.Pipeline()
	pipe.Set(t.Context(), "b", "1", 0)
	pipe.Set(t.Context(), "c", "1", 0)
	_, err := pipe.Exec(t.Context())
	if got := c.Exists(t.Context(), "b", "c").Val(); err == nil || got != 2 {
		t.Errorf("of a pipeline whose second reply is lost: %v, %d keys", err, got)
	}

	s.inject("fail script of client>redis at write #2 on client before EVAL") // also as the first request of a connection
	script := "redis.call('SET', KEYS[1], 1) redis.call('SET', KEYS[2], 2)"
	err = c.Eval(t.Context(), script, []string{"d", "e"}).Err()
	if got := c.Exists(t.Context(), "d", "e").Val(); err == nil || got != 1 {
		t.Errorf("of a script that fails at its second write: %v, %d keys", err, got)
	}

	s.inject("clock redis step +1h")
	if got := c.Exists(t.Context(), "a").Val(); got != 0 {
		t.Error("the key outlives its time")
	}
	s.inject("restart redis empty")
	if got, err := c.DBSize(t.Context()).Result(); err == nil && got != 0 {
		t.Errorf("a server that lost its data has %d keys", got)
	}
	if got := s.fault("pause client for 1s"); !strings.HasPrefix(got, "error: client is an external program") {
		t.Errorf("a client that is to be paused: %s", got)
	}
}

func TestServerZooKeeper(t *testing.T) {
	long.ForChange(t)
	t.Parallel() // it waits for a session to end
	s := startServer(t, "zookeeper")
	c, events, err := zk.Connect([]string{s.address}, 10*time.Second, zk.WithLogInfo(false), zk.WithLogger(quiet{}))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Create("/a", nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll)); err != nil {
		t.Fatal(err)
	}
	s.inject("expire session of client")
	// Between the two states the client refuses requests.
	for _, state := range []zk.State{zk.StateExpired, zk.StateHasSession} {
		for event := range events {
			if event.State == state {
				break
			}
		}
	}
	if there, _, err := c.Exists("/a"); there || err != nil {
		t.Errorf("the node of the session that has ended: %v, %v", there, err)
	}
}

// TestServerFollowsFile adds a fault to the file of a server that runs, and a line that is none.
func TestServerFollowsFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "faults")
	add := func(text string) {
		file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
		if err == nil {
			_, err = file.WriteString(text)
		}
		if err != nil || file.Close() != nil {
			t.Fatal(err)
		}
	}
	add("add a on redis")
	ctx, stop := context.WithCancel(t.Context())
	told, messages := io.Pipe()
	code := make(chan int, 1)
	go func() {
		code <- execute(ctx, []string{"server", "redis", "--port", "0", "--faults", name}, streams{nil, io.Discard, messages})
		messages.Close()
	}()
	lines := bufio.NewScanner(told)
	for i, want := range []string{"redis: a third party adds a", name + ", line 2: ", "redis: a third party adds b"} {
		if !lines.Scan() || !strings.Contains(lines.Text(), want) {
			t.Fatalf("%q, want %q", lines.Text(), want)
		}
		if i == 0 {
			add("\nnonsense\nadd b on redis\nadd c")
		}
	}
	stop()
	if lines.Scan() {
		t.Errorf("it goes on with %q", lines.Text())
	}
	if got := <-code; got != 0 {
		t.Errorf("it exits with %d", got)
	}
}

// quiet is a logger for go-zookeeper.
type quiet struct{}

func (quiet) Printf(string, ...any) {}
