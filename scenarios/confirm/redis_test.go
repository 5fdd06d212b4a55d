package confirm_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"
	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/confirm"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func startRedis(t *testing.T) string { return realserver.NewNetwork(t).Redis().Direct }

// exchangesOf runs a seed of a scenario.
func exchangesOf(t *testing.T, scenario, implementation string, seed uint64) []runner.Exchange {
	t.Helper()
	s, err := scenarios.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	setup := runner.Setup{Scenario: s, Implementation: implementation, Seed: seed, Exchanges: true}
	outcome, err := runner.Finish(t, setup)
	if err != nil {
		t.Fatal(err)
	}
	return outcome.Exchanges
}

func TestRedisConfirms(t *testing.T) {
	long.SkipUnderRace(t)
	servers := []string{startRedis(t), startRedis(t), startRedis(t)}
	for _, test := range []struct {
		scenario, implementation string
		seed                     uint64
		servers                  int
		slow                     bool
	}{
		{"dead-record", "redis/getset", 5, 1, false},       // a lease ends while others wait
		{"empty-restart", "redis/setnx-px", 2, 1, false},   // the server loses its data and its scripts
		{"redlock-split", "redis/redlock", 2, 3, true},     // a majority
		{"pubsub-handover", "redis/pubsub", 1, 1, false},   // somebody listens
		{"redis-clock-step", "redis/setnx-px", 1, 1, true}, // the server's clock jumps
	} {
		t.Run(test.scenario, func(t *testing.T) {
			if test.slow {
				long.ForChange(t) // it takes as long as the run
			}
			exchanges := exchangesOf(t, test.scenario, test.implementation, test.seed)
			result, err := confirm.Redis(t.Context(), clockwork.NewRealClock(), servers[:test.servers], exchanges)
			if err != nil {
				t.Fatal(err)
			}
			if !result.Confirmed() || result.Requests == 0 {
				t.Error(result)
			}
		})
	}
}

// otherAnswer runs a seed and changes the answer to its first SETNX.
func otherAnswer(t *testing.T) []runner.Exchange {
	t.Helper()
	exchanges := exchangesOf(t, "dead-record", "redis/getset", 5)
	first := slices.IndexFunc(exchanges, func(x runner.Exchange) bool { return x.Args[0] == "SETNX" })
	exchanges[first].Reply = "0"
	return exchanges
}

// TestRedisDiffers changes one answer of a run, which must be noticed.
func TestRedisDiffers(t *testing.T) {
	server := startRedis(t)
	exchanges := otherAnswer(t)
	result, err := confirm.Redis(t.Context(), clockwork.NewRealClock(), []string{server}, exchanges)
	if err != nil {
		t.Fatal(err)
	}
	if text := result.String(); !strings.Contains(text, "it replies 1, and the simulated one 0") {
		t.Error(text)
	}
	exchanges = exchangesOf(t, "dead-record", "redis/getset", 5)
	again, err := confirm.Redis(t.Context(), clockwork.NewRealClock(), []string{server}, exchanges)
	if err != nil || !again.Confirmed() {
		t.Errorf("the server was not left empty: %v, %v", again, err)
	}
}

func TestRedisWithAnotherDatabase(t *testing.T) {
	server := realserver.NewNetwork(t).Redis()
	exchanges := []runner.Exchange{
		{Server: "redis", Conn: 1, Args: []string{"SELECT", "1"}, Reply: "OK"},
		{Server: "redis", Conn: 1, Args: []string{"SET", "report", "ours"}, Reply: "OK"},
	}
	other := redis.NewClient(&redis.Options{Addr: server.Direct, DB: 1})
	defer other.Close()
	result, err := confirm.Redis(t.Context(), clockwork.NewRealClock(), []string{server.Direct}, exchanges)
	if left := other.DBSize(t.Context()).Val(); err != nil || !result.Confirmed() || left != 0 {
		t.Fatalf("got %v, %v, and %d keys are left", result, err, left)
	}
	other.Set(t.Context(), "report", "theirs", 0)
	_, err = confirm.Redis(t.Context(), clockwork.NewRealClock(), []string{server.Direct}, exchanges)
	if err == nil || !strings.Contains(err.Error(), "it has keys in db1, and must be empty") {
		t.Errorf("got %v", err)
	}
	if value := other.Get(t.Context(), "report").Val(); value != "theirs" {
		t.Errorf("their key has the value %q", value)
	}
}

// busyClock has another application write while the run is confirmed.
type busyClock struct {
	clockwork.Clock
	write func()
}

func (c busyClock) Since(t time.Time) time.Duration {
	c.write()
	return c.Clock.Since(t)
}

func TestRedisLeavesUnusedDatabasesAlone(t *testing.T) {
	server := realserver.NewNetwork(t).Redis()
	other := redis.NewClient(&redis.Options{Addr: server.Direct, DB: 3})
	defer other.Close()
	clock := busyClock{clockwork.NewRealClock(), func() { other.Set(t.Context(), "theirs", 1, 0) }}
	exchanges := []runner.Exchange{{Server: "redis", Conn: 1, Args: []string{"SET", "report", "ours"}, Reply: "OK"}}
	_, err := confirm.Redis(t.Context(), clock, []string{server.Direct}, exchanges)
	keyspace := other.Info(t.Context(), "keyspace").Val()
	if err != nil || !strings.Contains(keyspace, "db3:") || strings.Contains(keyspace, "db0:") {
		t.Errorf("got %v, and %s", err, keyspace)
	}
}

// lateClock finds that everything comes a second late, as on a machine that is busy.
type lateClock struct{ clockwork.Clock }

func (c lateClock) Since(t time.Time) time.Duration { return c.Clock.Since(t) + time.Second }

func TestRedisOnBusyMachine(t *testing.T) {
	server := startRedis(t)
	exchanges := otherAnswer(t)
	result, err := confirm.Redis(t.Context(), lateClock{clockwork.NewRealClock()}, []string{server}, exchanges)
	if !errors.Is(err, confirm.ErrBusy) {
		t.Errorf("it says %v, %v of a difference that may come from being late", result, err)
	}
}
