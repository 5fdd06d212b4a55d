package realfaults

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/internal/base/chance"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/redisclient"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

const seeds = 12

// c1 has a long hold in odd seeds, and short ones in even seeds. These are fewer than on real servers, to save time.
const (
	shortHolds = "[wait 0.01..0.3 leases, lock, work 0.1 leases, unlock, repeat]"
	longHold   = "[wait 0.01..0.5 leases, lock, work 6 leases, unlock, repeat]"
)

const scenarioFormat = `name: trial
%s
lock: {name: %q, lease: %v}
clients: 3
program:
  c1: %s
  others: %s
faults: %q
heal: 6.5 leases
until: 7 leases
implementations: {%q: {knobs: %s}}
`

// predict simulates the trial, and returns the anomalies that any seed shows.
func (tr trial) predict(t *testing.T) outcome {
	chance.Prepare(t) // the Cluster client draws from math/rand
	predicted := outcome{}
	for _, l := range tr.on.locks {
		setup := runner.Setup{Implementation: l.entry, Transport: runner.Direct, WorkloadOnly: true}
		if l.needsReplica {
			setup.Transport = runner.Wire // for WAIT
		}
		if tr.on == cluster {
			setup.Locks = withClusterClient(t, l)
		}
		for seed := uint64(1); seed <= seeds; seed++ {
			setup.Scenario, setup.Seed = tr.scenario(t, l, seed), seed
			run, err := runner.Finish(t, setup)
			if err != nil {
				t.Fatalf("%s, seed %d: %v", l.label, seed, err)
			}
			if i := slices.Index(run.Strikes, 0); i >= 0 {
				t.Fatalf("%s, seed %d: %q was not injected", l.label, seed, run.Plan[i])
			}
			f := check(t, run.Timeline.Events)
			if extra := f.anomalies &^ l.limits[tr.hazard] &^ predicted[l]; extra != 0 {
				t.Errorf("%s, seed %d: %v, which is no stated limit: %s; %s", l.label, seed, extra, f.exclusion.Why, f.tokens.Why)
			}
			predicted[l] |= f.anomalies
		}
	}
	return predicted
}

// withClusterClient makes the lock a user-supplied one, since only those run on a simulated Cluster.
func withClusterClient(t *testing.T, l *lock) *runner.Locks {
	builtIn, err := runner.Lookup(l.entry)
	if err != nil {
		t.Fatal(err)
	}
	entry := builtIn
	entry.Library, entry.Guarantees.Cluster = true, true
	entry.New = func(env impl.Environment, settings impl.Settings) (impl.Lock, error) {
		client := redis.NewClusterClient(&redis.ClusterOptions{
			Addrs: env.Servers, MinRetryBackoff: -1, MaxRetryBackoff: -1,
			NewClient: func(node *redis.Options) *redis.Client {
				options := redisclient.Options(env.Context, withoutResubscribing(env.Dial), node.Addr)
				options.Addr = node.Addr
				return redis.NewClient(options)
			},
		})
		context.AfterFunc(env.Context, func() { _ = client.Close() })
		env.Redis, settings.Name = redislock.FromGoRedis(client), "{job}"
		return builtIn.New(env, settings)
	}
	return (*runner.Locks)(nil).With(entry)
}

type dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// withoutResubscribing refuses the connection by which go-redis replaces a broken subscription, and which the locks
// close unused. go-redis holds a mutex meanwhile, and only the instrumented build can simulate a wait for that.
func withoutResubscribing(dial dialer) dialer {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if strings.Contains(string(debug.Stack()), "(*PubSub).reconnect") {
			return nil, net.ErrClosed
		}
		return dial(ctx, network, address)
	}
}

var leasesAfterStart = regexp.MustCompile(`\$\d+(\.\d+)?`)

func (tr trial) scenario(t *testing.T, l *lock, seed uint64) *scenarios.Scenario {
	start := 2*firstLease + time.Duration(seed)*firstLease/3/seeds // in each phase of the servers' ticks
	faults := leasesAfterStart.ReplaceAllStringFunc(tr.on.setup+tr.simulated, func(match string) string {
		leases, _ := strconv.ParseFloat(match[1:], 64)
		return (start + time.Duration(leases*float64(firstLease))).String()
	})
	options, _ := json.Marshal(l.options)
	holder := [...]string{shortHolds, longHold}[seed%2]
	text := fmt.Sprintf(scenarioFormat, tr.on.keys, "/job", firstLease, holder, shortHolds, faults, l.entry, options)
	scenario, err := scenarios.Parse("trial.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return scenario
}

// cuts returns the faults that separate each machine on one side from each on the other.
func cuts(side, otherSide, how string) (faults string) {
	for from := range strings.FieldsSeq(side) {
		for to := range strings.FieldsSeq(otherSide) {
			if from[0] != 'c' || to[0] != 'c' { // clients have no links between them
				faults += fmt.Sprintf("cut %s-%s %s\n", from, to, how)
			}
		}
	}
	return faults
}
