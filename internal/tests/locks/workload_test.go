package locks_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
	"github.com/picklock-dev/picklock/sim/zookeeper"
)

// workload is a schedule of calls for one name. Unlike in a scenario, no call waits for an earlier one to return.
type workload struct {
	seed      uint64
	lockers   int
	roundTrip time.Duration
	calls     []*lockCall
}

type callOutcome string

const (
	granted   callOutcome = "granted"
	timedOut  callOutcome = "timed out"
	cancelled callOutcome = "cancelled"
)

type lockCall struct {
	locker               int
	start, work          time.Duration
	timeout, cancelAfter time.Duration // zero for none

	outcome callOutcome
	end     time.Duration // of the wait
}

func (c *lockCall) String() string {
	return fmt.Sprintf("the call of Locker %d at %v (%s at %v)", c.locker, c.start, c.outcome, c.end)
}

// run simulates the workload with a machine for each Locker, and records the outcome of each call.
func (w *workload) run(t *testing.T, lock string) {
	entry, err := runner.Lookup(lock)
	if err != nil {
		t.Fatal(err)
	}
	latency := sim.Range{Min: w.roundTrip * 45 / 100, Max: w.roundTrip * 55 / 100}
	config := sim.Config{Seed: w.seed, Latency: latency, RuntimeTimers: true, IgnoreBlocked: true}
	pending := len(w.calls)
	result := sim.Run(t, config, func(world *sim.World) {
		if entry.Backend == "redis" {
			defer redis.NewMachine(world, redis.Options{Name: "server"}).Release()
		} else {
			zookeeper.NewMachine(world, zookeeper.Options{Name: "server"})
		}
		var machines []*lockerMachine
		for i := range w.lockers {
			machines = append(machines, startLocker(t, world, entry, fmt.Sprint("c", i)))
		}
		const connected = time.Second
		for _, call := range w.calls {
			machine := machines[call.locker]
			world.At(connected+call.start, func() {
				machine.Go("call", func() {
					if err := machine.perform(call); err != nil {
						t.Errorf("seed %d: %v: %v", w.seed, call, err)
					}
					machine.Do(0, func() { pending-- })
				})
			})
		}
		world.RunUntil(10*time.Minute, func() bool { return pending == 0 })
	})
	if result.Err != nil || pending > 0 {
		t.Fatalf("seed %d: %d calls have not returned: %v", w.seed, pending, result.Err)
	}
}

type lockerMachine struct {
	*sim.Process
	lock impl.Lock
}

func startLocker(t *testing.T, world *sim.World, entry impl.Entry, name string) *lockerMachine {
	machine := &lockerMachine{Process: world.NewNode(sim.NodeConfig{Name: name}).Process()}
	env := impl.Environment{
		Clock: machine.Clock(), Random: world.Stream(name), Context: machine.Context(),
		Go:   func(f func()) { machine.Go("lock", f) },
		Dial: machine.Dial, Servers: []string{"server:2181"},
		Redis: directRedis{machine.NewDirectClient(sim.DirectConfig{Address: "server"})},
	}
	machine.Go("connect", func() {
		var err error
		machine.lock, err = entry.New(env, impl.Settings{Name: "/job", Lease: 10 * time.Second})
		if err != nil {
			t.Error(err)
		}
	})
	return machine
}

func (m *lockerMachine) perform(call *lockCall) (err error) {
	lock := m.lock.(interface{ For(impl.Owner) impl.Lock }).For(impl.Owner{})
	ctx, cancel := context.WithCancel(m.Context())
	defer cancel()
	if call.cancelAfter > 0 {
		defer m.Clock().AfterFunc(call.cancelAfter, cancel).Stop()
	}
	began, held := m.Clock().Now(), false
	if call.timeout > 0 {
		held, err = lock.TryLockFor(ctx, call.timeout)
	} else {
		err = lock.Lock(ctx)
		held = err == nil
	}
	waited := m.Clock().Since(began)
	call.end = call.start + waited
	switch {
	case held:
		call.outcome = granted
		m.Clock().Sleep(call.work)
		return lock.Unlock(m.Context())
	case ctx.Err() != nil && errors.Is(err, context.Canceled):
		call.outcome = cancelled
	case waited >= call.timeout && (err == nil || errors.Is(err, context.DeadlineExceeded)):
		call.outcome = timedOut
	default:
		return fmt.Errorf("it has failed before its context ended: %v", err)
	}
	return nil
}

// directRedis makes the simulator's client an impl.RedisSubscriber.
type directRedis struct{ client *sim.DirectClient }

func (d directRedis) Do(ctx context.Context, args ...any) (any, error) {
	reply, err := d.client.Do(ctx, args...)
	if refusal, is := err.(redis.ReplyError); is {
		return nil, impl.RedisError(refusal)
	}
	return reply, err
}

func (d directRedis) Subscribe(ctx context.Context, channel string) (impl.Subscription, error) {
	_, feed, err := d.client.Feed(ctx, "SUBSCRIBE", channel)
	return directSubscription{feed}, err
}

type directSubscription struct{ *sim.Feed }

func (s directSubscription) Receive() (string, error) {
	message, err := s.Next()
	if err != nil {
		return "", err
	}
	return message.([]any)[2].(string), nil
}
