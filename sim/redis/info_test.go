package redis

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

// infoOf reads a reply of INFO. Its keys are like Server.hz.
func infoOf(reply any) map[string]string {
	fields, section := map[string]string{}, ""
	for line := range strings.SplitSeq(reply.(string), "\r\n") {
		if title, ok := strings.CutPrefix(line, "# "); ok {
			section = title
		} else if name, value, ok := strings.Cut(line, ":"); ok {
			fields[section+"."+name] = value
		}
	}
	return fields
}

// TestRealInfo requires every field of a primary and of a replica, and a number wherever they have one.
func TestRealInfo(t *testing.T) {
	unsimulated := regexp.MustCompile(`^(Modules|Threads|Errorstats|Keysizes)\.`)
	numeric := regexp.MustCompile(`^-?\d{1,20}(\.\d+)?$`)
	for _, p := range programs(t) {
		primary := startProgram(t, p.path, "--appendonly", "yes", "--repl-diskless-sync-delay", "0")
		replica := startProgram(t, p.path, "--replicaof", primary.host(), primary.port())
		replica.await("master_link_status:up", "INFO")
		ours := newSimulatedPair(time.Now, time.Now)
		for theirs, ours := range map[target]target{primary: ours.primary, replica: ours.replica} {
			ours.(*simulated).server.config.version = p.version
			got := infoOf(ask(ours, "INFO"))
			for name, want := range infoOf(ask(theirs, "INFO")) {
				if value, found := got[name]; !unsimulated.MatchString(name) &&
					(!found || numeric.MatchString(want) && !numeric.MatchString(value)) {
					t.Errorf("%s: %s is %q, want something like %q", p.version, name, value, want)
				}
			}
		}
	}
}

func TestInfoFollowsTheServer(t *testing.T) {
	b := newBench(t, config{})
	field := func(request, name string) string { return infoOf(b.do(request))[name] }
	check := func(request, name, want string) {
		t.Helper()
		if got := field(request, name); got != want {
			t.Errorf("%s: %s is %q, want %q", request, name, got, want)
		}
	}
	b.do("SET a 1 EX 100")
	b.do("SET b 1")
	b.clock.move(time.Minute)
	check("INFO", "Server.uptime_in_seconds", "86460")
	check("INFO memory CLIENTS", "Clients.connected_clients", "1")
	check("INFO memory CLIENTS", "Server.uptime_in_seconds", "")
	b.want("INFO keyspace", "# Keyspace\r\ndb0:keys=2,expires=1,avg_ttl=40000\r\n")

	first := field("INFO", "Server.run_id")
	b.server.Restart(false)
	b.conn = b.server.connect(2, &recorder{})
	b.clock.move(3 * time.Second)
	check("INFO everything", "Server.uptime_in_seconds", "3")
	if field("INFO", "Server.run_id") == first {
		t.Error("a restart has kept the run ID")
	}

	b.server.pressure.conditions[Loading]++
	check("INFO persistence", "Persistence.loading", "1")
	check("INFO", "Persistence.loading", "1")
}

func TestInfoCountsCalls(t *testing.T) {
	b := newBench(t, config{})
	check := func(request, command, want string) {
		t.Helper()
		calls, _, _ := strings.Cut(infoOf(b.do(request))["Commandstats.cmdstat_"+command], ",")
		if calls != want {
			t.Errorf("%s: %s has %q, want %q", request, command, calls, want)
		}
	}
	for _, request := range []string{"FLUSHDB", "MULTI", "FLUSHDB", "EXEC", `EVAL "redis.call('FLUSHDB')" 0`} {
		b.do(request)
	}
	check("INFO commandstats", "flushdb", "calls=3")
	check("INFO all", "eval", "calls=1")
	check("INFO", "flushdb", "")

	b.server.Restart(false)
	b.server.restore(b.server.dump()) // begins with FLUSHALL
	b.conn = b.server.connect(2, &recorder{})
	check("INFO commandstats", "flushdb", "")
	check("INFO commandstats", "flushall", "")
}
