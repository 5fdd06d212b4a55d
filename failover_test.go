package picklock_test

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/long"
)

var errTaken = errors.New("somebody else has the lock")

// replicated is SET NX PX for a primary with replicas.
type replicated struct {
	redis    *redis.Client
	machine  *picklock.Machine
	replicas int // that have to have heard of a hold
	token    string
}

func (l *replicated) Lock(ctx context.Context) error {
	random := make([]byte, 16)
	if _, err := io.ReadFull(l.machine.Random(), random); err != nil {
		return err
	}
	l.token = hex.EncodeToString(random)
	var won *redis.BoolCmd
	var heard *redis.Cmd
	_, err := l.redis.Pipelined(ctx, func(p redis.Pipeliner) error { // WAIT is about what its own connection wrote
		won = p.SetNX(ctx, l.machine.Key(), l.token, l.machine.Lease())
		heard = p.Do(ctx, "WAIT", l.replicas, 100)
		return nil
	})
	n, _ := heard.Int()
	switch {
	case err == nil && !won.Val():
		return errTaken
	case err == nil && n >= l.replicas:
		return nil
	}
	clean, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	return errors.Join(errTaken, err, l.Unlock(clean))
}

var release = redis.NewScript(`
if redis.call("GET", KEYS[1]) == ARGV[1] then
	return redis.call("DEL", KEYS[1])
end
return 0`)

func (l *replicated) Unlock(ctx context.Context) error {
	return release.Run(ctx, l.redis, []string{l.machine.Key()}, l.token).Err()
}

// replicatedLock describes such a lock. It finds the primary by a Sentinel or by its name.
func replicatedLock(replicas int, sentinel, claims bool) picklock.Lock {
	return picklock.Lock{Lease: time.Second, Replicated: claims, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &replicated{machine: m, replicas: replicas}
		if sentinel {
			l.redis = redis.NewFailoverClient(m.Failover())
			m.Cleanup(func() { _ = l.redis.Close() })
		} else {
			l.redis = m.Redis()
		}
		taken := func(err error) bool { return errors.Is(err, errTaken) }
		return picklock.Mutex{Lock: l.Lock, Unlock: l.Unlock, Taken: taken}, nil
	}}
}

// TestFailover holds a lock to what it claims when a replica takes the place of the server: one that has a replica hear
// of each hold survives that, one that only says so does not, and of any other nobody expects it.
func TestFailover(t *testing.T) {
	long.Only(t)
	for _, test := range []struct {
		name, want string
		lock       picklock.Lock
	}{
		{"waits", "no guarantee broken", replicatedLock(1, false, true)},
		{"waits and asks a sentinel", "no guarantee broken", replicatedLock(1, true, true)},
		{"claims to wait", "1. overlap/lost/failover", replicatedLock(0, false, true)},
		{"claims nothing", "limitation: a promoted replica", replicatedLock(0, false, false)},
	} {
		t.Run(test.name, func(t *testing.T) {
			const chosen = "FAILOVER"
			if os.Getenv(chosen) != "" {
				picklock.Test(t, test.lock)
				return
			}
			name := strings.ReplaceAll(t.Name(), " ", "_")
			c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+strings.ReplaceAll(name, "/", "$/^")+"$",
				"-test.v", "-picklock.scenario=server-failover", "-picklock.seeds=8", "-picklock.shrink=0s",
				"-picklock.out="+t.TempDir())
			c.Env = append(os.Environ(), chosen+"=1")
			if out, _ := c.CombinedOutput(); !strings.Contains(string(out), test.want) {
				t.Errorf("want %q:\n%s", test.want, out)
			}
		})
	}
}
