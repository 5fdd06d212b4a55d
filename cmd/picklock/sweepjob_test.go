package main

import (
	"encoding/csv"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/plots"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// sweptJob never renews or releases its key, whose TTL is a parameter.
const sweptJob = `import socket
class Job:
    lease, longest = 10, 5
    def __init__(self, m):
        self.m, self.ttl = m, m.parameter("ttl", 10)
    def run(self):
        words = ["SET", "job", self.m.name, "NX", "EX", str(self.ttl)]
        with socket.create_connection((self.m.host, self.m.port)) as s:
            s.sendall(("*6\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())
            if s.recv(64).startswith(b"+OK"):
                self.m.work()
`

func TestSweepOfAJob(t *testing.T) {
	long.ForChange(t)
	long.Program(t, "python3")
	folder := t.TempDir()
	write(t, filepath.Join(folder, "job.py"), sweptJob)
	sweep := func(flags string, want int) {
		args := strings.Fields("sweep --in job.py --seeds 1 --jobs 1 --out out " + flags)
		if printed, code := run(t, folder, args...); code != want {
			t.Fatalf("%s exits %d, want %d\n%s", flags, code, want, printed)
		}
	}
	sweep("--vary tll=10s", cli.ExitUsage)
	sweep("--vary work=5s,16s,28s --vary ttl=10s,20s", cli.ExitExpected)
	rows, err := csv.NewReader(strings.NewReader(read(t, filepath.Join(folder, "out", plots.SweepFile)))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var holders []string
	for _, row := range rows[1:] {
		holders = append(holders, row[slices.Index(rows[0], "most_holders")])
	}
	if want := []string{"", "2", "3", "", "", "2"}; !slices.Equal(holders, want) { // work / TTL, rounded up
		t.Errorf("the most holders are %q, want %q", holders, want)
	}
}
