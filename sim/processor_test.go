package sim

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// costly is a Service that echoes each message after spending time on it.
type costly struct {
	Processor

	cost, flush time.Duration
}

func (c *costly) Accept(conn *ServiceConn) Session {
	return hearing(func(p []byte) {
		conn.Write(p)
		c.Spend(c.cost)
		c.Flush(c.flush)
	})
}
func (*costly) Describe([]byte) []string { return nil }
func (*costly) Restart(bool)             {}

// hearing is a Session for bytes.
type hearing func(p []byte)

func (hearing) Command([]string) (any, []byte, bool) { return nil, nil, false }
func (h hearing) Bytes(p []byte)                     { h(p) }
func (hearing) Closed()                              {}

const oneWay = 20 * time.Microsecond

// offer sends a request at each of the times, and returns when the replies came, which must be in order.
func offer(t *testing.T, service *costly, times []time.Duration, faults func(*World, *Node)) (replies []time.Duration) {
	t.Helper()
	result := Run(t, Config{Seed: 1, Latency: Fixed(oneWay)}, func(w *World) {
		server := w.NewNode(NodeConfig{Name: "server", Service: service, Processor: &service.Processor})
		conn := w.NewNode(NodeConfig{Name: "client", Service: &costly{}}).Connect(server, hearing(func(p []byte) {
			if string(p) != strconv.Itoa(len(replies)) {
				t.Errorf("reply %d is to request %s", len(replies), p)
			}
			replies = append(replies, w.Now())
		}))
		for i, at := range times {
			w.At(at, func() { conn.Write([]byte(strconv.Itoa(i))) })
		}
		if faults != nil {
			faults(w, server)
		}
		w.RunUntil(time.Hour, nil)
	})
	if result.Err != nil {
		t.Fatal(result.Err)
	}
	return replies
}

func poisson(n int, meanGap time.Duration) (times []time.Duration) {
	random, at := rand.New(rand.NewPCG(1, 2)), time.Second
	for range n {
		at += time.Duration(random.ExpFloat64() * float64(meanGap))
		times = append(times, at)
	}
	return times
}

// TestProcessorMatchesMD1 compares the mean wait with the Pollaczek-Khinchine formula.
func TestProcessorMatchesMD1(t *testing.T) {
	long.ForChange(t)
	const n, cost = 60_000, 10 * time.Millisecond
	for _, load := range []float64{0.3, 0.5, 0.8} {
		service, times := &costly{cost: cost}, poisson(n, time.Duration(float64(cost)/load))
		replies := offer(t, service, times, nil)
		var waited, busy time.Duration
		for i, at := range replies {
			waited += at - times[i] - cost - 2*oneWay
		}
		for _, period := range service.Busy() {
			busy += period.Max - period.Min
		}
		got, want := float64(waited)/n, load*float64(cost)/(2*(1-load))
		if len(replies) != n || busy != n*cost || math.Abs(got/want-1) > 0.05 {
			t.Errorf("load %v: %d replies in %v of work, and a mean wait of %v; want %v", load, len(replies), busy,
				time.Duration(got), time.Duration(want))
		}
	}
}

func TestSaturatedProcessorKeepsItsCapacity(t *testing.T) {
	const n, cost = 1000, time.Millisecond
	times := poisson(n, cost/10)
	replies := offer(t, &costly{cost: cost}, times, nil)
	for i, at := range replies {
		if earliest := times[0] + time.Duration(i+1)*cost; at < earliest || at > earliest+cost/10 {
			t.Fatalf("reply %d comes at %v, want just after %v", i, at, earliest)
		}
	}
	if len(replies) != n {
		t.Errorf("%d replies, want %d", len(replies), n)
	}
}

func TestWaitingMessagesShareAFlush(t *testing.T) {
	const ms = time.Millisecond
	// The first is flushed alone, from 11 to 21 ms. Those handled meanwhile share the next flush, which the last misses.
	replies := offer(t, &costly{cost: ms, flush: 10 * ms}, []time.Duration{10 * ms, 12 * ms, 13 * ms, 22 * ms}, nil)
	for i, want := range []time.Duration{21 * ms, 31 * ms, 31 * ms, 41 * ms} {
		if got := replies[i].Truncate(ms); got != want {
			t.Errorf("reply %d comes at %v, want %v", i, got, want)
		}
	}
}

// TestBurstIsAnsweredAsItIsFlushed guards against one reply to all, which would keep polling clients in lockstep.
func TestBurstIsAnsweredAsItIsFlushed(t *testing.T) {
	const n, cost, flush = 100, time.Millisecond, 3 * time.Millisecond
	times := poisson(n, cost/100)
	for i, at := range offer(t, &costly{cost: cost, flush: flush}, times, nil) {
		if waited := at - times[0] - time.Duration(i+1)*cost; waited < flush || waited > 2*flush+cost {
			t.Fatalf("reply %d comes %v after its request was handled, want one or two flushes", i, waited)
		}
	}
}

func TestProcessorUnderFaults(t *testing.T) {
	const n, cost = 100, 10 * time.Millisecond
	times := poisson(n, cost/2)
	paused := offer(t, &costly{cost: cost}, times, func(w *World, server *Node) {
		w.At(times[0]+cost*21/2, server.Pause)
		w.At(times[0]+cost*31, server.Resume)
	})
	if len(paused) != n || paused[n-1] < times[0]+(n+20)*cost {
		t.Errorf("with a pause the replies come at %v", paused)
	}
	crashed := offer(t, &costly{cost: cost}, times, func(w *World, server *Node) {
		w.At(times[0]+cost*21/2, func() { server.Restart(false) })
	})
	if len(crashed) != 11 {
		t.Errorf("%d replies, want those to the 11 requests that were executed before the crash", len(crashed))
	}
}
