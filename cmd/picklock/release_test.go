package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/servers"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/explain/passing"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// TestReleasedCommandLines checks that the scripts of the releases use each released command with each of its flags.
// TestScripts runs the scripts.
func TestReleasedCommandLines(t *testing.T) {
	long.ForChange(t)
	lists, _ := filepath.Glob(filepath.Join("testdata", "stored", "*", "commands.txt"))
	if len(lists) < 4 {
		t.Fatalf("found only %v", lists)
	}
	// takesPackage gives these to all commands alike, so one command can stand for the others.
	common := []string{"--in", "--build", "--machine-clocks", "--runtime", "--classpath", "--shared"}
	script := ""
	for _, list := range lists {
		script += read(t, filepath.Join("testdata", "script", "release-"+filepath.Base(filepath.Dir(list))+".txtar"))
	}
	for _, list := range lists {
		release := filepath.Base(filepath.Dir(list))
		for line := range strings.Lines(read(t, list)) {
			name, flags, _ := strings.Cut(line, ":")
			cmd, rest, err := newRoot(streams{}).Find(strings.Fields(name))
			if err != nil || len(rest) > 0 {
				t.Errorf("%s: the command %q is gone", release, name)
				continue
			}
			const start = `(?m)^(\[.*\] )?(exec|exits [0-3]) (picklock|lockstep) `
			if !regexp.MustCompile(start + name + `\b`).MatchString(script) {
				t.Errorf("%s: the script does not run %s", release, name)
			}
			for flag := range strings.FieldsSeq(flags) {
				use := start + name
				if slices.Contains(common, flag) {
					use = start + `\w+`
				}
				if cmd.Flags().Lookup(flag[2:]) == nil {
					t.Errorf("%s: %s %s is gone", release, name, flag)
				} else if !regexp.MustCompile(use + ` (.* )?` + flag + `([ =]|$)`).MatchString(script) {
					t.Errorf("%s: the script does not run %s %s", release, name, flag)
				}
			}
		}
	}
}

func TestStoredRecordsAreReadWhole(t *testing.T) {
	const gates = "stored/09924f68/gates/"
	beside, err := passing.ReadFile("testdata/" + gates + "known_handler.cases.yaml")
	if err != nil || beside.String() != fixture(t, gates+"known_handler.cases.yaml") {
		t.Errorf("the record beside a test was read as:\n%s%v", beside, err)
	}
	locks := (*runner.Locks)(nil).With(impl.Entry{Name: "python/Job"})
	baseline, err := campaign.ReadBaselineFor(locks, "testdata/"+gates+"baseline.yaml")
	if err != nil || baseline.String() != fixture(t, gates+"baseline.yaml") {
		t.Errorf("the baseline was read as:\n%s%v", baseline, err)
	}
}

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
