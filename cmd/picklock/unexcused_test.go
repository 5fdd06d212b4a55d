package main

import (
	"encoding/csv"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/reports/sweep"
)

// textbookSubjects need no client library. None of them tells its holder when the lease ends.
const textbookSubjects = `import socket, time, uuid

def ask(m, *words):
    with socket.create_connection((m.host, m.port), timeout=2) as s:
        s.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())
        return s.recv(256)

def take(m, owner):
    return ask(m, "SET", "job", owner, "NX", "PX", str(int(1000 * m.lease))).startswith(b"+OK")

def if_owner(m, owner, command):
    script = f"return redis.call('get', KEYS[1]) == ARGV[1] and redis.call({command}) or 0"
    return ask(m, "EVAL", script, "1", "job", owner).startswith(b":1")

class Lock:
    def __init__(self, m):
        self.m = m
    def lock(self, call):
        self.owner = uuid.uuid4().hex
        while not take(self.m, self.owner):
            time.sleep(0.05)
        return True
    def unlock(self):
        if_owner(self.m, self.owner, "'del', KEYS[1]")

class Blind(Lock):
    def unlock(self):
        ask(self.m, "DEL", "job")

class Job:
    lease, longest = 2, 1.5
    def __init__(self, m):
        self.m = m
    def run(self):
        owner = uuid.uuid4().hex
        if take(self.m, owner):
            self.m.work()
            if_owner(self.m, owner, "'del', KEYS[1]")

class Leader:
    lease, within = 2, 6
    def __init__(self, m):
        self.m = m
    def run(self):
        owner = uuid.uuid4().hex
        while True:
            leads = take(self.m, owner) or if_owner(self.m, owner, "'pexpire', KEYS[1], 2000")
            for _ in range(10 if leads else 1):
                if leads:
                    self.m.duty()
                time.sleep(0.1)
`

// measurement is a directory with textbookSubjects and a scenario.
type measurement struct {
	*testing.T

	directory string
}

func newMeasurement(t *testing.T, scenario string) measurement {
	t.Helper()
	long.Program(t, "python3")
	m := measurement{t, t.TempDir()}
	write(t, filepath.Join(m.directory, "textbook.py"), textbookSubjects)
	write(t, filepath.Join(m.directory, "scenario.yaml"), scenario)
	return m
}

// rows runs a command, and returns the rows of the CSV file of the same name.
func (m measurement) rows(command, locks string, flags ...string) (rows []map[string]string) {
	m.Helper()
	args := append([]string{command, "scenario.yaml", "--impl", locks, "--jobs", "1", "--out", command}, flags...)
	printed, code := run(m.T, m.directory, append(args, sourceOf(locks)...)...)
	if code != cli.ExitExpected && (command != "envelope" || code != cli.ExitUnknown) {
		m.Fatalf("%q exits %d\n%s", args, code, printed)
	}
	text := read(m.T, filepath.Join(m.directory, command, command+".csv"))
	table, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		m.Fatal(err)
	}
	for _, cells := range table[1:] {
		row := map[string]string{}
		for i, name := range table[0] {
			row[name] = cells[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func sourceOf(locks string) []string {
	if strings.Contains(locks, "python/") {
		return []string{"--in", "textbook.py"}
	}
	return nil
}

func shows(row map[string]string, property string) bool {
	return slices.Contains(strings.Fields(row["shown"]), property)
}

// Each command gets the scenario of a column, without the keys that would give it the clients of the table.
func TestMeasurementsAgreeWithTheTable(t *testing.T) {
	long.ForRelease(t)
	columns, err := filepath.Glob(filepath.Join("..", "..", "scenarios", "table", "cases", "columns", "*.yaml"))
	if err != nil || len(columns) == 0 {
		t.Fatalf("found no columns: %v", err)
	}
	tableKeys := regexp.MustCompile(`(?m)^(black-box|as-deployed):.*|^compare:(?s:.*)`)
	for _, column := range columns {
		t.Run(filepath.Base(column), func(t *testing.T) {
			scenario := "lock: {lease: 1s}\n" + tableKeys.ReplaceAllString(read(t, column), "")
			locks := []string{"zk/fair", "zk/fair-repaired"}
			if !strings.Contains(scenario, "server: zookeeper") {
				locks = append(locks, "redis/getset", "redis/getset-repaired", "python/Lock")
			}
			for _, lock := range locks {
				checkAgreement(t, scenario, lock)
			}
		})
	}
}

func checkAgreement(t *testing.T, scenario, lock string) {
	if !strings.HasPrefix(lock, "zk/") { // the table leaves out a case whose work overlaps without its fault
		scenario = strings.Replace(scenario, "work 2..2.5 leases", "work 0.8 leases", 1)
	}
	m := newMeasurement(t, scenario)
	difference := m.disagreement(lock)
	namesClients := func(command string) bool {
		return strings.Contains(read(t, filepath.Join(m.directory, command, "captions.txt")), sweep.NoResendNote)
	}
	if difference != "" && namesClients("sweep") && namesClients("envelope") {
		t.Logf("%s without retries: %s", lock, difference)
		difference = newMeasurement(t, "production: true\n"+scenario).disagreement(lock, "--transport", "wire")
	}
	if difference != "" {
		t.Errorf("%s: %s", lock, difference)
	}
}

// disagreement is "" if all three commands find an overlap or none does, and the sweep counts a star of the table.
func (m measurement) disagreement(lock string, flags ...string) string {
	flags = append(flags, "--seeds", "1-10", "--width", "85mm", "--vary")
	cell := m.rows("compare", lock, "--plots=false", "--seeds", "1-10")[0]
	overlap, star := false, false
	for _, row := range m.rows("sweep", lock, append(flags, "lease=1s")...) {
		if measured := row["overlaps"] != "0"; measured != shows(row, "mutual-exclusion") {
			m.Errorf("%s, seed %s: %s overlaps, and the run shows %q", lock, row["seed"], row["overlaps"], row["shown"])
		}
		overlap, star = overlap || shows(row, "mutual-exclusion"), star || shows(row, "linearizability")
	}
	broke := m.rows("envelope", lock, append(flags, "lease=1s,1000001us", "--step", "1us")...)[0]["broke"] == "true"
	if want := cell["overlap"] != "0"; overlap == want && broke == want && (star || cell["not_linearizable"] == "0") {
		return ""
	}
	return fmt.Sprintf("compare has %s overlaps and %s stars; sweep has an overlap: %v, a star: %v; envelope broke: %v",
		cell["overlap"], cell["not_linearizable"], overlap, star, broke)
}

const holderAndWaiter = `name: two
lock: {lease: 2s}
clients: 2
network: 1ms
program:
  c1: [lock, work 1500ms, unlock]
  c2: [wait 200ms, lock for 5s, work 500ms, unlock]
until: 8s
`

func TestThresholdsMatchTheirFormulas(t *testing.T) {
	long.ForChange(t)
	const lease, work = 2 * time.Second, 1500 * time.Millisecond
	const slack = 100 * time.Millisecond // a step of the search, and a waiter's pause
	for _, c := range []struct {
		lock, vary string
		want       time.Duration
	}{
		{"python/Lock", "work=500ms,6s", lease},
		{"redis/getset-repaired", "clock redis step +? at 500ms=0s,5s", lease - work},
	} {
		m := newMeasurement(t, holderAndWaiter)
		for _, row := range m.rows("envelope", c.lock, "--vary", c.vary, "--step", "25ms", "--seeds", "1") {
			value, err := time.ParseDuration(row["value"])
			if broke := row["broke"] == "true"; err != nil || broke && value < c.want || !broke && value >= c.want+slack {
				t.Errorf("%s: %v, want a threshold of %v", c.vary, row, c.want)
			}
		}
		for side, want := range map[string]int{"held": cli.ExitExpected, "broke": cli.ExitViolation} {
			printed, code := run(t, m.directory, append([]string{"replay", "envelope/" + side}, sourceOf(c.lock)...)...)
			if code != want {
				t.Errorf("%s: the replay of %s exits %d\n%s", c.vary, side, code, printed)
			}
		}
	}
}

func TestOnlyTheGateViewExcusesAnEviction(t *testing.T) {
	long.ForRelease(t)
	const common = "name: evict\nlock: {lease: 2s}\nclients: 2\nfaults: evict * on redis at 300ms\nheal: 1s\nuntil: 4s\n"
	for subject, programs := range map[string]string{
		"python/Lock":   "{c1: [lock, work 1500ms, unlock], c2: [wait 400ms, lock, work 500ms, unlock]}",
		"python/Job":    "{c1: [run 1500ms], c2: [wait 400ms, run 500ms]}",
		"python/Leader": "{c1: [loop], c2: [wait 150ms, loop]}",
	} {
		m := newMeasurement(t, common+"program: "+programs)
		for flag, want := range map[string]bool{"--gate-view=false": true, "--gate-view": false} {
			row := m.rows("sweep", subject, "--vary", "latency=1ms", "--seeds", "1", flag)[0]
			if got := shows(row, "mutual-exclusion") || shows(row, "one-leader"); got != want {
				t.Errorf("sweep of %s with %s shows %q", subject, flag, row["shown"])
			}
			row = m.rows("envelope", subject, "--vary", "latency=1ms,2ms", "--step", "1ms", "--seeds", "1", flag)[0]
			if got := row["broke"] == "true"; got != want {
				t.Errorf("envelope of %s with %s: %v", subject, flag, row)
			}
		}
	}
}

func TestReleaseOfItsOwnKeyIsNotBlamed(t *testing.T) {
	long.ForRelease(t)
	m := newMeasurement(t, `name: outlast
lock: {lease: 1s}
clients: 4
program:
  c1: [lock, work 2s, unlock]
  others: [wait 100ms, lock, work 700ms, unlock]
until: 5s
`)
	for _, row := range m.rows("sweep", "python/Lock,python/Blind", "--vary", "latency=1ms", "--seeds", "1") {
		if !shows(row, "mutual-exclusion") || shows(row, "release") != (row["implementation"] == "python/Blind") {
			t.Errorf("%s shows %q", row["implementation"], row["shown"])
		}
	}
}
