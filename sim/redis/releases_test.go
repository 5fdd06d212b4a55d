package redis

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/sim"
)

// The files in testdata/releases hold the lines of runScript, each followed by the indented replies of the real
// servers. A line that ends with " !" hides the wording of an error, and one that begins with "!" is a deployment.do.
// Connections 1 to 9 go to the first node, 11 to 19 to the second, and so on. cluster.txt has three shards, and the
// fourth node is a replica of the first.

var recordedVersions = []string{"redis 7.0.15", "redis 8.8.0", "valkey 9.1.0"}

// deployment is one server or a cluster, simulated or real.
type deployment interface {
	target
	do(action, argument string)
	addresses() []string
}

var (
	errorWording = regexp.MustCompile(`(^|\\n)(-[A-Z]+) .*?\\r`)
	nodeIDs      = regexp.MustCompile(`[0-9a-f]{40}`)
)

// play returns the reply to each line of a file, "" where there is none.
func play(t *testing.T, on deployment, lines []string) []string {
	replies := make([]string, len(lines))
	for i, line := range lines {
		if action, ok := strings.CutPrefix(line, "!"); ok {
			action, argument, _ := strings.Cut(action, " ")
			on.do(action, argument)
			continue
		}
		line, loose := strings.CutSuffix(line, " !")
		reply := nodeIDs.ReplaceAllString(strings.TrimSpace(runScript(t, on, line)), "ID")
		if loose {
			reply = errorWording.ReplaceAllString(reply, `$1$2\r`)
		}
		for n, address := range on.addresses() {
			host, port, _ := strings.Cut(address, ":")
			name := fmt.Sprint("node", n+1)
			reply = strings.NewReplacer(address, name, fmt.Sprintf(`$%d\r\n%s\r\n:%s`, len(host), host, port), name).
				Replace(reply)
		}
		replies[i] = reply
	}
	return replies
}

// eachRecording calls f with the lines of each file and their recorded replies by version.
func eachRecording(t *testing.T, f func(t *testing.T, path string, lines []string, replies []map[string]string)) {
	paths, _ := filepath.Glob("testdata/releases/*.txt")
	if len(paths) == 0 {
		t.Fatal("no recordings")
	}
	for _, path := range paths {
		var lines []string
		var replies []map[string]string
		for line := range strings.SplitSeq(strings.TrimSpace(readFile(t, path)), "\n") {
			if version, reply, _ := strings.Cut(line, ": "); strings.HasPrefix(line, "\t") {
				replies[len(replies)-1][version[1:]] = reply
			} else {
				lines, replies = append(lines, line), append(replies, map[string]string{})
			}
		}
		t.Run(filepath.Base(path), func(t *testing.T) { f(t, path, lines, replies) })
	}
}

func TestReleases(t *testing.T) {
	long.ForChange(t)
	eachRecording(t, func(t *testing.T, path string, lines []string, recorded []map[string]string) {
		for _, version := range recordedVersions {
			result := sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
				on := simulate(w, strings.HasSuffix(path, "cluster.txt"), Options{
					Version: mustParse(t, version), OnUnsupported: func(feature string) { t.Errorf("unsupported: %s", feature) },
				})
				for i, got := range play(t, on, lines) {
					if want := recorded[i][version] + recorded[i]["all"]; got != want {
						t.Errorf("%s: %s\n got %s\nwant %s", version, lines[i], got, want)
					}
				}
			})
			if result.Err != nil {
				t.Fatal(result.Err)
			}
		}
	})
}

func TestRealReleases(t *testing.T) {
	all := programs(t)
	eachRecording(t, func(t *testing.T, path string, lines []string, _ []map[string]string) {
		var replies [][]string
		for _, p := range all {
			replies = append(replies, play(t, deploy(t, p, strings.HasSuffix(path, "cluster.txt")), lines))
		}
		var text strings.Builder
		for i, line := range lines {
			fmt.Fprintln(&text, line)
			if slices.ContainsFunc(replies, func(r []string) bool { return r[i] != replies[0][i] }) {
				for n, p := range all {
					fmt.Fprintf(&text, "\t%s: %s\n", p.version, replies[n][i])
				}
			} else if replies[0][i] != "" {
				fmt.Fprintf(&text, "\tall: %s\n", replies[0][i])
			}
		}
		golden(t, path, text.String())
	})
}

type simulation struct {
	world     *sim.World
	machines  []*Machine
	nodes     []*simulated
	migration *migration
}

func simulate(w *sim.World, cluster bool, options Options) *simulation {
	s := &simulation{world: w}
	for i := range either(cluster, 4, 1) {
		options.Name = fmt.Sprint("node", i+1)
		m := NewMachine(w, options)
		s.machines = append(s.machines, m)
		s.nodes = append(s.nodes, &simulated{server: m.server, conns: map[int]*conn{}, ports: map[int]*recorder{}})
	}
	if m := s.machines; cluster {
		NewCluster(0, NewGroup(w, m[0], m[3]), NewGroup(w, m[1]), NewGroup(w, m[2]))
	}
	s.pass(time.Second)
	return s
}

func (s *simulation) pass(d time.Duration) {
	s.world.At(s.world.Now()+d, func() {})
	s.world.RunUntil(s.world.Now()+d, nil)
}

func (s *simulation) send(conn int, args []string) { s.nodes[conn/10].send(conn, args) }
func (s *simulation) parked(int)                   {}

func (s *simulation) receive(conn int) string {
	if reply := s.nodes[conn/10].receive(conn); reply != "" {
		return reply
	}
	s.pass(time.Second)
	return s.nodes[conn/10].receive(conn)
}

func (s *simulation) addresses() (all []string) {
	for _, m := range s.machines {
		all = append(all, m.Address())
	}
	return all
}

func (s *simulation) do(action, argument string) {
	switch m := s.machines[0]; action {
	case "loading", "oom", "busy", "noreplicas", "misconf", "clusterdown":
		m.Refuse(map[string]Condition{
			"loading": Loading, "oom": OutOfMemory, "busy": Busy, "noreplicas": NoReplicas, "misconf": Misconf,
			"clusterdown": ClusterDown,
		}[action], time.Minute)
	case "recover":
		s.pass(time.Minute)
	case "sleep":
		s.pass(300 * time.Millisecond)
	case "evict":
		m.Evict("*")
	case "delay-expiry":
		m.DelayExpiry(time.Hour)
	case "migrate":
		s.migration = m.shard.beginMigration([]int{Slot(argument)})
	case "move":
		s.migration.move([]string{argument})
	case "finish":
		s.migration.finish()
	case "failover":
		m.group.FailOver(s.machines[3], true, 0)
		s.pass(time.Second)
	}
}

type realNodes []*real

func (r *real) host() string { return r.address[:strings.Index(r.address, ":")] }
func (r *real) port() string { return r.address[strings.Index(r.address, ":")+1:] }
func (r *real) id() string   { return fmt.Sprint(ask(r, "CLUSTER", "MYID")) }

func deploy(t *testing.T, p program, cluster bool) (nodes realNodes) {
	if !cluster {
		return realNodes{startProgram(t, p.path, "--appendonly", "yes", "--appendfsync", "always",
			"--enable-protected-configs", "local",
			"--enable-debug-command", "local", "--user", "app", "on", ">secret", "~*", "&*", "+@all",
			"--busy-reply-threshold", "500", "--loading-process-events-interval-bytes", "1024", "--rdbcompression", "no")}
	}
	for i := range 4 {
		const bus = "23799" // each node has an address of its own
		node := startProgram(t, p.path, "--cluster-enabled", "yes", "--cluster-port", bus, "--cluster-node-timeout", "4000",
			"--repl-diskless-sync-delay", "0", "--cluster-allow-replica-migration", "no")
		if ask(node, "CLUSTER", "SET-CONFIG-EPOCH", strconv.Itoa(i+1)); i < 3 {
			ask(node, "CLUSTER", "ADDSLOTSRANGE", strconv.Itoa((i*slots+2)/3), strconv.Itoa(((i+1)*slots+2)/3-1))
		}
		for _, other := range nodes {
			ask(other, "CLUSTER", "MEET", node.host(), node.port(), bus)
		}
		nodes = append(nodes, node)
	}
	nodes[3].await("OK", "CLUSTER", "REPLICATE", nodes[0].id())
	nodes[0].await("state=online", "INFO", "replication")
	for _, node := range nodes {
		node.await("cluster_state:ok", "CLUSTER", "INFO")
		node.await("slave", "CLUSTER", "NODES")
	}
	return nodes
}

func (r realNodes) send(conn int, args []string) { r[conn/10].send(conn, args) }
func (r realNodes) receive(conn int) string      { return r[conn/10].receive(conn) }
func (r realNodes) parked(n int)                 { r[0].parked(n) }

func (r realNodes) addresses() (all []string) {
	for _, node := range r {
		all = append(all, node.address)
	}
	return all
}

func (r realNodes) do(action, argument string) {
	const background = 999
	switch first, slot := r[0], strconv.Itoa(Slot(argument)); action {
	case "loading":
		ask(first, "DEBUG", "POPULATE", "5000", "filler", "1024")
		ask(first, "CONFIG", "SET", "key-load-delay", "3000")
		first.send(background, []string{"DEBUG", "RELOAD"})
		first.await("LOADING", "DBSIZE")
	case "oom":
		ask(first, "CONFIG", "SET", "maxmemory", "1")
	case "noreplicas":
		first.await("OK", "CONFIG", "SET", "min-replicas-to-write", "1")
	case "misconf": // a snapshot cannot replace a directory
		first.await("OK", "CONFIG", "SET", "save", "3600 1", "dbfilename", "appendonlydir")
		first.await("Background", "BGSAVE")
		first.await("rdb_last_bgsave_status:err", "INFO", "persistence")
	case "clusterdown":
		first.await("OK", "CLUSTER", "DELSLOTS", "0")
		first.await("cluster_state:fail", "CLUSTER", "INFO")
	case "busy":
		first.send(background, []string{"EVAL", "while true do end", "0"})
		first.await("BUSY", "DBSIZE")
	case "evict":
		ask(first, "CONFIG", "SET", "maxmemory-policy", "volatile-lru", "maxmemory", "1")
		first.await("expires=0", "INFO", "keyspace")
		fallthrough
	case "recover":
		ask(first, "SCRIPT", "KILL")
		first.await("OK", "CONFIG", "SET", "maxmemory", "0", "maxmemory-policy", "noeviction", "key-load-delay", "0")
		first.await("none", "TYPE", "none")
	case "sleep":
		time.Sleep(300 * time.Millisecond)
	case "delay-expiry":
		ask(first, "DEBUG", "SET-ACTIVE-EXPIRE", "0")
	case "migrate":
		r[1].await("OK", "CLUSTER", "SETSLOT", slot, "IMPORTING", first.id())
		first.await("OK", "CLUSTER", "SETSLOT", slot, "MIGRATING", r[1].id())
	case "move":
		first.await("OK", "MIGRATE", r[1].host(), r[1].port(), argument, "0", "5000")
	case "finish":
		for _, node := range []*real{r[1], first, r[2]} {
			node.await("OK", "CLUSTER", "SETSLOT", slot, "NODE", r[1].id())
		}
		r[3].await(r[1].address, "GET", argument)
	case "failover":
		r[3].await("OK", "CLUSTER", "FAILOVER")
		for _, node := range r[:3] {
			node.await(r[3].address, "GET", argument)
		}
	}
}
