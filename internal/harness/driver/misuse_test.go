package driver_test

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// misuses are tests that cannot work, with the line that each has to print.
var misuses = []struct {
	name, want string
	test       func(t *testing.T)
}{
	{"no New", "picklock: the Lock has no New, which makes the lock on a machine", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{})
	}},
	{"Lease is too long", "picklock: the Lock has a Lease of 2h0m0s: want 1ms to 1h", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: renewing, Lease: 2 * time.Hour})
	}},
	{"too many Servers", "picklock: the Lock has 16 Servers: want 1 to 15", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: renewing, Servers: 16})
	}},
	{"an ensemble", "picklock: the Lock has ZooKeeper and several Servers, which are for Redis", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: renewing, Servers: 3, ZooKeeper: true})
	}},
	{"ZooKeeper is not set", "there is no ZooKeeper: set ZooKeeper in the Lock", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
			m.ZooKeeper()
			return picklock.Mutex{}, nil
		}})
	}},
	{"New fails", "could not be finished: constructing the lock: no way", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: func(*picklock.Machine) (picklock.Mutex, error) {
			return picklock.Mutex{}, errors.New("no way")
		}})
	}},
	{"no time to shrink", "picklock: -picklock.shrink soon: want a time, such as 1m", func(t *testing.T) {
		if err := flag.Set("picklock.shrink", "soon"); err != nil {
			t.Fatal(err)
		}
		picklock.Test(t, picklock.Lock{New: renewing})
	}},
	{"unknown warning", `no warning is named "slow": want all, or some of [ignores-context`, func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: renewing, Strict: []string{"slow"}})
	}},
	{"unknown defect", `is named "stuck/leaked/nottl"; did you mean "stuck/leaked/no-ttl"?`, func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: renewing, Known: []picklock.Defect{{Name: "stuck/leaked/nottl"}}})
	}},
	{"no reason", "the Lock's Known: busy-waiting has no reason: say why it is accepted", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: renewing, Known: []picklock.Defect{{Name: "busy-waiting", Seeds: 1}}})
	}},
	{"strict warning", "warning self-blocking: after a lost reply", func(t *testing.T) {
		if err := flag.Set("picklock.scenario", "self-blocking"); err != nil {
			t.Fatal(err)
		}
		picklock.Test(t, picklock.Lock{New: renewing, Lease: time.Second, Renews: true, Strict: []string{"all"}})
	}},
	{"a scenario for another server", "does not fit: TestMisuse/a_scenario_for_another_server keeps its lock on " +
		"zookeeper and scenario both has redis", func(t *testing.T) {
		t.Setenv("PICKLOCK_SCENARIO", scenarioFile(t, "server: redis\n"))
		picklock.Test(t, picklock.Lock{New: renewing, ZooKeeper: true})
	}},
	{"no Unlock", "the Mutex has no Lock or no Unlock: set both", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: func(*picklock.Machine) (picklock.Mutex, error) {
			return picklock.Mutex{}, nil
		}})
	}},
	{"panic", "anic on c1 at 0.000 s: oh", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: func(*picklock.Machine) (picklock.Mutex, error) { panic("oh") }})
	}},
	{"Until is long past", "every scenario: mutual-exclusion was not exercised in any seed", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{Lease: time.Second, New: func(*picklock.Machine) (picklock.Mutex, error) {
			nothing := func(context.Context) error { return nil }
			return picklock.Mutex{Lock: nothing, Unlock: nothing, Until: func() time.Time { return time.Unix(1, 0) }}, nil
		}})
	}},
	{
		"Renews is not set", "the lock renews its holds (EVAL): set Renews, or only the first lease of each hold is checked",
		func(t *testing.T) { picklock.Test(t, picklock.Lock{Lease: time.Second, New: renewing}) },
	},
	{"a seed needs the other build", "waits for a mutex whose holder waits for the network, or never unlocks it; " +
		"only the instrumented build can tell", func(t *testing.T) {
		if err := errors.Join(flag.Set("picklock.seeds", "3"), flag.Set("picklock.scenario", "contention")); err != nil {
			t.Fatal(err)
		}
		picklock.Test(t, picklock.Lock{Lease: time.Second, New: sometimesStuck})
	}},
	{"a command of a real Redis", "unknown: the simulated Redis does not support the command DUMP", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
			client := m.Redis()
			add := func(ctx context.Context) error {
				return client.Dump(ctx, m.Key()).Err()
			}
			return picklock.Mutex{Lock: add, Unlock: add}, nil
		}})
	}},
	{"New connects by itself", "constructing the lock: dial tcp: lookup redis", func(t *testing.T) {
		picklock.Test(t, picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
			_, err := net.Dial("tcp", m.Servers()[0])
			return picklock.Mutex{}, err
		}})
	}},
	{"parallel", "picklock: Test seeds the global random generators, so it cannot run in parallel: " +
		"remove t.Parallel here and in the tests around it", func(t *testing.T) {
		t.Parallel()
		picklock.Test(t, picklock.Lock{New: func(*picklock.Machine) (picklock.Mutex, error) { panic("never") }})
	}},
}

// sometimesStuck makes a correct lock, and in two of the first three seeds waits for a mutex over the network.
func sometimesStuck(m *picklock.Machine) (picklock.Mutex, error) {
	random := make([]byte, 1)
	if _, err := m.Random().Read(random); err != nil {
		return picklock.Mutex{}, err
	}
	if random[0] < 40 {
		client := m.Redis()
		var mutex sync.Mutex
		mutex.Lock()
		go func() {
			client.Ping(context.Background())
			mutex.Unlock()
		}()
		mutex.Lock()
	}
	return soundLock().New(m)
}

// renewing makes a lock that extends a hold once, after half of its lease.
func renewing(m *picklock.Machine) (picklock.Mutex, error) {
	client, token, stop := m.Redis(), "", func() bool { return true }
	ifOwn := func(command string) error {
		script := "if redis.call('GET', KEYS[1]) == ARGV[1] then " + command + " end return 1"
		return client.Eval(context.Background(), script, []string{m.Key()}, token).Err()
	}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			for won := false; !won; time.Sleep(10 * time.Millisecond) {
				var err error
				token = rand.Text()
				if won, err = client.SetNX(ctx, m.Key(), token, time.Second).Result(); err != nil {
					return err
				}
			}
			renew := time.AfterFunc(500*time.Millisecond, func() { _ = ifOwn("redis.call('PEXPIRE', KEYS[1], 1000)") })
			stop = renew.Stop
			return nil
		},
		Unlock: func(context.Context) error {
			stop()
			return ifOwn("redis.call('DEL', KEYS[1])")
		},
	}, nil
}

// message begins each message of a test.
var message = regexp.MustCompile(`(?m)^ +\w+_test\.go:\d+: `)

// TestMisuse runs each misuse in a process of its own, where it fails with one line.
func TestMisuse(t *testing.T) {
	long.ForChange(t)
	const chosen = "MISUSE"
	for _, misuse := range misuses {
		t.Run(misuse.name, func(t *testing.T) {
			if os.Getenv(chosen) != "" {
				misuse.test(t)
				return
			}
			name := strings.ReplaceAll(t.Name(), " ", "_")
			c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+strings.ReplaceAll(name, "/", "$/^")+"$",
				"-picklock.seeds=1", "-test.failfast", "-picklock.out="+t.TempDir())
			c.Env = append(os.Environ(), chosen+"=1")
			out, err := c.CombinedOutput()
			if err == nil || len(message.FindAll(out, -1)) != 1 || !strings.Contains(string(out), misuse.want) {
				t.Errorf("%v, want one line with %q:\n%s", err, misuse.want, out)
			}
		})
	}
}
