package realserver

import (
	"bytes"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// Server is a server's process on a node of its own. Only the test's goroutine may start and stop it.
type Server struct {
	*Node
	Addr   string // for clients
	Direct string // bypasses the relay, and with it all partitions
	Dir    string // has its configuration and its data

	t         testing.TB
	command   []string
	relays    []relay
	serving   func() bool
	listeners []net.Listener
	process   *os.Process
	exited    chan struct{}
	output    bytes.Buffer
}

func (n *Network) newServer() *Server {
	node := n.Node()
	s := &Server{Node: node, Addr: node.address(clientPort), Direct: node.address(directPort), Dir: n.t.TempDir(), t: n.t}
	s.relays = []relay{s.inbound(clientPort, directPort)}
	n.t.Cleanup(s.Kill)
	return s
}

// writeFile returns the path of the new file.
func (s *Server) writeFile(name string, lines ...string) string {
	path := filepath.Join(s.Dir, name)
	check(s.t, os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600))
	return path
}

// Start starts a server that was killed. It does not wait for it to serve.
func (s *Server) Start() {
	command := exec.Command(s.command[0], s.command[1:]...)
	command.Dir, command.Stdout, command.Stderr, command.SysProcAttr = s.Dir, &s.output, &s.output, dieWithParent()
	started, exited := make(chan error), make(chan struct{})
	go func() {
		runtime.LockOSThread() // Linux kills the child when the thread that has started it ends
		defer runtime.UnlockOSThread()
		started <- command.Start()
		_ = command.Wait()
		close(exited)
	}()
	check(s.t, <-started)
	s.process, s.exited = command.Process, exited
	for _, r := range s.relays {
		var listener net.Listener
		// The child of a parallel test keeps a closed listener open between its fork and its exec.
		Await(s.t, s.address(r.port)+" to be free", func() bool {
			listener, _ = net.Listen("tcp", s.address(r.port))
			return listener != nil
		})
		s.listeners = append(s.listeners, listener)
		go s.network.serve(listener, r)
	}
}

// Kill ends the process with SIGKILL. Its files stay.
func (s *Server) Kill() {
	for _, listener := range s.listeners {
		_ = listener.Close()
	}
	if s.listeners = nil; s.process != nil {
		_ = s.process.Kill()
		<-s.exited
	}
}

// Pause freezes the process with SIGSTOP.
func (s *Server) Pause() { check(s.t, s.process.Signal(pauseSignal)) }

// Resume undoes Pause.
func (s *Server) Resume() { check(s.t, s.process.Signal(resumeSignal)) }

// Serving reports whether the server answers. A member of an ensemble does so only while it has a quorum.
func (s *Server) Serving() bool { return s.serving() }

// AwaitServing waits until the server answers, and fails the test if it exits instead.
func (s *Server) AwaitServing() {
	s.t.Helper()
	Await(s.t, s.command[0]+" to serve", func() bool {
		select {
		case <-s.exited:
			s.t.Fatalf("%s has exited:\n%s", s.command[0], &s.output)
		default:
		}
		return s.serving()
	})
}

// Await polls until the condition holds. Its limit only ends a test that hangs; a slow machine does not reach it.
func Await(t testing.TB, what string, condition func() bool) {
	t.Helper()
	const limit = 4 * time.Minute
	for start := time.Now(); !condition(); time.Sleep(min(5*time.Millisecond+time.Since(start)/8, 200*time.Millisecond)) {
		if time.Since(start) > limit {
			t.Fatalf("waited %v for %s", limit, what)
		}
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// ask sends a request after which the server closes the connection, and returns what it answers within a second.
func (s *Server) ask(request string) string {
	conn, err := net.DialTimeout("tcp", s.Direct, time.Second)
	if err != nil {
		return ""
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Second))
	_, _ = io.WriteString(conn, request)
	reply, _ := io.ReadAll(conn)
	return string(reply)
}

// valueOf finds a line "field: value" in a server's report.
func valueOf(report, field string) string {
	_, rest, _ := strings.Cut(report, "\n"+field+":")
	value, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(value)
}
