package main

import (
	"fmt"
	"html"
	"io"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/servers"
)

func copyDir(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(os.CopyFS(ts.MkAbs(args[1]), os.DirFS(ts.MkAbs(args[0]))))
}

func freePort(ts *testscript.TestScript, _ bool, args []string) {
	listener, err := net.Listen("tcp", servers.OnPort(0))
	ts.Check(err)
	ts.Setenv(args[0], strconv.Itoa(listener.Addr().(*net.TCPAddr).Port))
	ts.Check(listener.Close())
}

func await(ts *testscript.TestScript, _ bool, args []string) {
	address, deadline := net.JoinHostPort("127.0.0.1", args[0]), time.Now().Add(time.Minute)
	conn, err := net.Dial("tcp", address)
	for ; err != nil && time.Now().Before(deadline); conn, err = net.Dial("tcp", address) {
		time.Sleep(10 * time.Millisecond)
	}
	ts.Check(err)
	defer conn.Close()
	if len(args) == 1 {
		return
	}
	ts.Check(conn.SetDeadline(deadline))
	request := args[1] + "\r\n"
	if words := strings.Fields(args[1]); len(words) > 1 { // a Redis command
		request = fmt.Sprintf("*%d\r\n", len(words))
		for _, word := range words {
			request += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
		}
	}
	_, err = io.WriteString(conn, request)
	ts.Check(err)
	reply := make([]byte, len(args[2]))
	if _, err := io.ReadFull(conn, reply); err != nil || string(reply) != args[2] {
		ts.Fatalf("%s: got %q, %v; want %q", args[1], reply, err, args[2])
	}
}

var commandOfPage = regexp.MustCompile(`(?:<code id="command"[^>]*>|<p id="origin".*?<code>)(.*?)</code>`)

// runPage runs the command that a page shows, whatever its exit code.
func runPage(ts *testscript.TestScript, _ bool, args []string) {
	found := commandOfPage.FindStringSubmatch(ts.ReadFile(args[0]))
	if found == nil {
		ts.Fatalf("%s shows no command", args[0])
	}
	ts.Logf("%s: %v", found[1], ts.Exec("sh", "-c", html.UnescapeString(found[1])))
}
