package corpus

import (
	"context"
	crypto "crypto/rand"
	"errors"
	"math/rand/v2"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

// The stress test is what one would write without a simulator: real time, a real Redis, and random faults.
const (
	stressLease   = 500 * time.Millisecond
	stressClients = 4
	faultOdds     = 50 // one message in so many is delayed, and as many break their connection
	crashOdds     = 25 // of holds
	stuckAfter    = 20 * stressLease
)

var (
	errTwoHolders = errors.New("two holders")
	errStuck      = errors.New("stuck")
)

// startRedis returns the socket of a server that lasts as long as the benchmark.
func startRedis(b *testing.B) string {
	return filepath.Join(realserver.NewNetwork(b).Redis("unixsocket socket").Dir, "socket")
}

// forward copies one direction of a connection, with faults.
func forward(from, to net.Conn) {
	defer func() { _, _ = from.Close(), to.Close() }()
	for buffer := make([]byte, 4096); ; {
		n, err := from.Read(buffer)
		switch fault := rand.N(faultOdds); {
		case err != nil, fault == 0:
			return
		case fault == 1:
			time.Sleep(rand.N(3 * stressLease))
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}

// stress is one run of the stress test.
type stress struct {
	socket, key string
	entry       *impl.Entry
	stop        context.CancelCauseFunc
	stuck       *time.Timer

	mu      sync.Mutex
	holders [stressClients]impl.Lock
}

// runStress returns the first violation, or context.DeadlineExceeded.
func runStress(socket string, lock picklock.Lock, limit time.Duration) error {
	lock.Lease = stressLease
	entry, err := lock.Entry("stress")
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	ctx, stop := context.WithCancelCause(limited)
	s := &stress{socket: socket, key: crypto.Text(), entry: &entry, stop: stop}
	s.stuck = time.AfterFunc(stuckAfter, func() { stop(errStuck) })
	defer s.stuck.Stop()
	for client := range stressClients {
		go func() {
			for ctx.Err() == nil {
				s.process(ctx, client)
			}
		}()
	}
	<-ctx.Done()
	return context.Cause(ctx)
}

func (s *stress) dial(context.Context, string, string) (net.Conn, error) {
	server, err := net.Dial("unix", s.socket)
	if err != nil {
		return nil, err
	}
	client, proxy := net.Pipe()
	go forward(proxy, server)
	go forward(server, proxy)
	return client, nil
}

// process runs a client until it crashes.
func (s *stress) process(ctx context.Context, client int) {
	ctx, crash := context.WithCancel(ctx)
	defer crash()
	name := crypto.Text()
	lock, err := s.entry.New(impl.Environment{
		Context: ctx, Machine: name, Clock: clockwork.NewRealClock(), Random: crypto.Reader,
		Dial: s.dial, Servers: []string{"redis"},
	}, impl.Settings{Name: s.key, Lease: stressLease})
	if err != nil {
		s.stop(err)
	}
	for stressSleep(ctx, rand.N(stressLease/10)) == nil {
		if lock.Lock(ctx) != nil {
			continue
		}
		s.stuck.Reset(stuckAfter)
		work := rand.N(stressLease / 10)
		if rand.N(5) == 0 {
			work = rand.N(2 * stressLease)
		}
		s.setHolder(client, lock)
		_ = stressSleep(ctx, work)
		s.setHolder(client, nil)
		if rand.N(crashOdds) == 0 {
			return
		}
		_ = lock.Unlock(ctx)
	}
}

// stressSleep returns the error of ctx if that ends first.
func stressSleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err()
}

// setHolder checks mutual exclusion among the clients whose holds have neither expired nor been reported lost.
func (s *stress) setHolder(client int, lock impl.Lock) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holders[client] = lock
	valid := 0
	for _, holder := range s.holders {
		if holder == nil {
			continue
		}
		select {
		case <-holder.(impl.LossNotifier).Lost():
		default:
			if until := holder.(impl.Leased).Deadline(); until.IsZero() || time.Now().Before(until) {
				valid++
			}
		}
	}
	if valid > 1 {
		s.stop(errTwoHolders)
	}
}
