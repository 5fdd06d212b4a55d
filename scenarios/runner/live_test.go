package runner

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	goredis "github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/faults/servers"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// serveLive lets clients c1, c2 and c3 in, each at its address. What end returns is what can be told of the record.
func serveLive(t *testing.T, s *servers.Server, r *Recording) (addresses []string, end func() []checker.Verdict) {
	var listeners []net.Listener
	for range liveClients {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		listeners = append(listeners, listener)
		addresses = append(addresses, listener.Addr().String())
	}
	ctx, stop := context.WithCancel(t.Context())
	served := make(chan error, 1)
	go func() { served <- s.Serve(ctx, listeners) }()
	return addresses, func() []checker.Verdict {
		stop()
		if err := <-served; err != nil {
			t.Error(err)
		}
		return checker.Check(r.History(), checker.Options{Properties: checker.ServerProperties()})
	}
}

var liveClients = []string{"c1", "c2", "c3"}

func untold(faults.Fault, string) {}

func inject(t *testing.T, s *servers.Server, line string) {
	armed, err := s.Inject(line)
	if err != nil {
		t.Fatal(err)
	}
	<-armed
}

// TestRecordRedis judges what was asked of a Redis, a request at a time. A step that is no client's is a fault.
func TestRecordRedis(t *testing.T) {
	const (
		holds, violated, unknown = checker.Holds, checker.Violated, checker.Unknown

		over    = "clock redis step +1h; "
		release = "EVAL if_redis.call('GET',KEYS[1])==ARGV[1]_then_return_redis.call('DEL',KEYS[1])_end 1 job "
		enter   = "EVAL if_redis.call('EXISTS',KEYS[1])==0_then_redis.call('HINCRBY',KEYS[1],ARGV[1],1)_" +
			"return_redis.call('PEXPIRE',KEYS[1],9999)_end 1 job "
	)
	for _, test := range []struct {
		name            string
		grants, release checker.Result
		steps           string
	}{
		{"nobody", unknown, unknown, ""},
		{"one client", unknown, holds, "c1 SET job a NX; c1 DEL job"},
		{
			"one after the other", holds, holds,
			"c1 SET job a NX; c2 SET job b NX; c1 DEL job; c2 SET job b NX; c2 DEL job",
		},
		{"with one token", holds, holds, "c1 SET job 1 NX; c1 DEL job; c2 SET job 1 NX; c2 DEL job"},
		{
			"renewed", holds, holds,
			"c1 SET job a NX PX 999; c1 PEXPIRE job 9999; c1 SET job a XX PX 99999; c1 DEL job; c2 SET job b NX",
		},
		{
			"lease over", holds, holds,
			"c1 SET job a NX PX 9999; " + over + "c2 SET job b NX PX 9999; c1 " + release + "a; c2 " + release + "b",
		},
		{
			"lease over, with one token", holds, holds,
			"c1 SET job 1 NX PX 9999; " + over + "c2 SET job 1 NX PX 9999; c2 DEL job",
		},
		{"a hash", holds, holds, "c1 " + enter + "a; c2 " + enter + "b; c1 DEL job; c2 " + enter + "b"},
		{"released by who knows the token", holds, holds, "c1 SET job a NX; c3 " + release + "a; c2 SET job b NX"},
		{"the server loses it", holds, holds, "c1 SET job a NX; restart redis empty; c2 SET job b NX; c2 DEL job"},
		{"removed by a third party", holds, holds, "c1 SET job a NX; remove job on redis; c2 SET job b NX; c2 DEL job"},
		{"taken by a third party", unknown, unknown, "add job on redis; c1 SET job a NX; c2 SET job b NX; c2 GET job"},

		{
			"late release", violated, violated,
			"c1 SET job a NX PX 9999; " + over + "c2 SET job b NX PX 9999; c1 DEL job; c3 SET job c NX",
		},
		{
			"late release, with one token", violated, violated,
			"c1 SET job 1 NX PX 9999; " + over + "c2 SET job 1 NX PX 9999; c1 " + release + "1; c3 SET job 1 NX",
		},
		{"late release, and its victim has let go", holds, violated, "c1 SET job a NX PX 9999; " + over +
			"c2 SET job b NX PX 9999; c1 DEL job; c2 " + release + "b; c3 SET job c NX"},
		{"read and then written", violated, unknown, "c1 GET job; c2 GET job; c1 SET job a EX 9; c2 SET job b EX 9"},
		{"the same, with one token", violated, unknown, "c1 GET job; c2 GET job; c1 SET job 1 EX 9; c2 SET job 1 EX 9"},
		{"its end is its value", unknown, unknown, "c1 SETNX job 170; c2 SETNX job 180; c2 GETSET job 180"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s, r, err := RecordRedis("job", liveClients, redis.Options{}, untold)
			if err != nil {
				t.Fatal(err)
			}
			addresses, end := serveLive(t, s, r)
			clients := map[string]*goredis.Client{}
			for i, name := range liveClients {
				clients[name] = goredis.NewClient(&goredis.Options{Addr: addresses[i]})
				defer clients[name].Close()
			}
			for step := range strings.SplitSeq(test.steps, "; ") {
				who, command, _ := strings.Cut(step, " ")
				if clients[who] == nil {
					inject(t, s, step)
					continue
				}
				var args []any
				for _, word := range strings.Fields(command) {
					args = append(args, strings.ReplaceAll(word, "_", " "))
				}
				if err := clients[who].Do(t.Context(), args...).Err(); err != nil && err != goredis.Nil {
					t.Fatalf("%s: %v", step, err)
				}
			}
			verdicts := end()
			if verdicts[0].Result != test.grants || verdicts[1].Result != test.release {
				t.Errorf("%v, want %s and %s", verdicts, test.grants, test.release)
			}
		})
	}
}

// TestRecordZooKeeper has a queue of three, of which the second is a thief or is not.
func TestRecordZooKeeper(t *testing.T) {
	for _, test := range []struct {
		name            string
		steal           bool
		fault           string
		grants, release checker.Result
	}{
		{"in turn", false, "", checker.Holds, checker.Holds},
		{"session over", false, "expire session of c1", checker.Holds, checker.Holds},
		{"stolen", true, "", checker.Violated, checker.Violated},
	} {
		t.Run(test.name, func(t *testing.T) {
			s, r, err := RecordZooKeeper("/job", liveClients, zookeeper.Settings{}, untold)
			if err != nil {
				t.Fatal(err)
			}
			addresses, end := serveLive(t, s, r)
			var clients []*zk.Conn
			var nodes []string
			for i, address := range addresses {
				c, _, err := zk.Connect([]string{address}, 10*time.Second, zk.WithLogInfo(false), zk.WithLogger(zkSilence{}))
				if err != nil {
					t.Fatal(err)
				}
				defer c.Close()
				if i == 0 {
					_, _ = c.Create("/job", nil, 0, zk.WorldACL(zk.PermAll))
				}
				node, err := c.CreateProtectedEphemeralSequential("/job/", nil, zk.WorldACL(zk.PermAll))
				if err != nil {
					t.Fatal(err)
				}
				clients, nodes = append(clients, c), append(nodes, node)
			}
			if test.fault != "" {
				inject(t, s, test.fault)
			}
			for i, c := range clients {
				if test.steal && i == 0 {
					c = clients[1]
				}
				if err := c.Delete(nodes[i], -1); err != nil && test.fault == "" {
					t.Fatal(err)
				}
			}
			verdicts := end()
			if verdicts[0].Result != test.grants || verdicts[1].Result != test.release {
				t.Errorf("%v, want %s and %s", verdicts, test.grants, test.release)
			}
		})
	}
}
