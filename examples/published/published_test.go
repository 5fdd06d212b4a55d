package main

import (
	"errors"
	"net"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock/impl/timeserver"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// The lease and the wait are long enough for a busy machine.
var patient = options{
	duration: 300 * time.Millisecond, lease: 40 * time.Second, wait: 30 * time.Second, work: 5 * time.Millisecond,
}

func TestRedis(t *testing.T) {
	long.ForChange(t)
	o := patient
	server := realserver.NewNetwork(t).Redis()
	o.redis = server.Direct
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	clock := timeserver.Server{Clock: clockwork.NewRealClock()}
	go func() { _ = clock.Serve(t.Context(), listener) }()
	o.timeServer = listener.Addr().String()
	for _, lock := range o.locks() {
		checkOverlaps(t, o, lock, false) // no lease expires, so the race cannot occur
	}
	server.Kill()
	checkFails(t, o)
}

func TestZooKeeper(t *testing.T) {
	long.ForChange(t)
	o := patient
	server := realserver.NewNetwork(t).ZooKeeper(2 * time.Second)
	o.zooKeeper = server.Direct
	published, repaired := o.locks()[0], o.locks()[1]
	checkOverlaps(t, o, repaired, false)

	o.wait, o.work = 100*time.Millisecond, 200*time.Millisecond
	checkOverlaps(t, o, published, true) // an acquire that times out reports success
	checkOverlaps(t, o, repaired, false)
	server.Kill()
	checkFails(t, o)
}

// checkOverlaps gives the workers more time until they have shown what is wanted, since a machine can be slow.
func checkOverlaps(t *testing.T, o options, lock design, want bool) {
	t.Helper()
	for ; o.duration < 30*time.Second; o.duration *= 3 {
		counts, err := contend(t.Context(), o, lock)
		overlapped := counts.overlaps.Load() > 0
		if err != nil && !errors.Is(err, errTooFewHolds) || overlapped && !want {
			t.Fatalf("%s: %d overlaps, error %v", lock.name, counts.overlaps.Load(), err)
		}
		if err == nil && counts.reentries.Load() > 0 && overlapped == want {
			return
		}
		o.wait, o.work = 2*o.wait, 2*o.work
	}
	t.Errorf("%s: no run had holds and re-entries (overlap wanted: %v)", lock.name, want)
}

func checkFails(t *testing.T, o options) {
	t.Helper()
	o.duration = time.Minute // the first error ends the run
	if _, err := contend(t.Context(), o, o.locks()[0]); err == nil || errors.Is(err, errTooFewHolds) {
		t.Errorf("without a server, the error is %v", err)
	}
}

func TestValidate(t *testing.T) {
	for _, test := range []struct {
		redis, timeServer, zooKeeper string
		valid                        bool
	}{
		{"r", "t", "", true}, {"", "", "z", true}, {"", "", "", false}, {"r", "", "z", false}, {"", "t", "z", false},
	} {
		o := patient
		o.redis, o.timeServer, o.zooKeeper = test.redis, test.timeServer, test.zooKeeper
		if err := o.validate(nil); (err == nil) != test.valid {
			t.Errorf("%+v: %v", test, err)
		}
	}
}
