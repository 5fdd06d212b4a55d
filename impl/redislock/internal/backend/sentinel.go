package backend

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// sentinelWatch makes a client leave a Sentinel that has gone silent.
//
// go-redis asks one Sentinel for the primary before each dial. It turns to the others only if that fails twice while
// the dial's context is live (sentinelFailover.MasterAddr), and with a silent one the dial times out first. It exposes
// neither the Sentinels nor their credentials, so the Locker cannot ask them itself.
type sentinelWatch struct {
	runtime  *locker.Runtime
	client   *redis.Options // nil if it has no Sentinel
	patience time.Duration
	checking atomic.Bool
	switched atomic.Pointer[chan struct{}] // closed when the latest change of Sentinel has ended
}

// failoverAddress is the Addr of a client from redis.NewFailoverClient.
const failoverAddress = "FailoverClient"

func (s *sentinelWatch) watch(r *locker.Runtime, client redis.UniversalClient) {
	if single, is := client.(goredis.Single); is && single.Options().Addr == failoverAddress {
		s.runtime, s.client, s.patience = r, single.Options(), usualReadTimeout
		if s.client.ReadTimeout > 0 {
			s.patience = min(s.client.ReadTimeout, s.patience)
		}
	}
}

// check tests the Sentinel in the background, unless that is being done.
func (s *sentinelWatch) check() {
	if s.client == nil {
		return
	}
	busy := s.checking.Swap(true)
	if busy {
		return
	}
	s.runtime.Go(func() {
		defer s.checking.Store(false)
		if s.dialEnds(s.patience) || s.runtime.Context.Err() != nil {
			return
		}
		s.runtime.Warn("Redis primary not reached in time, asking all Sentinels", "after", s.patience)
		switched := make(chan struct{})
		defer close(switched)
		s.switched.Store(&switched)
		s.dial(failedContext())
		s.dialEnds(2 * s.patience) // go-redis waits for the silent one too, if that accepts connections
	})
}

// awaitSwitch must precede the cancellation of a dial. Dials queue up during a change of Sentinel, and each whose
// context has ended meanwhile makes go-redis drop the new Sentinel too.
func (s *sentinelWatch) awaitSwitch() {
	if switched := s.switched.Load(); switched != nil {
		s.runtime.Await(s.runtime.Context, *switched, 2*s.patience)
	}
}

func (s *sentinelWatch) dial(ctx context.Context) {
	conn, err := s.client.Dialer(ctx, s.client.Network, s.client.Addr)
	if err == nil {
		_ = conn.Close()
	}
}

// dialEnds reports whether a dial succeeds or fails within limit.
func (s *sentinelWatch) dialEnds(limit time.Duration) bool {
	r := s.runtime
	// ContextTimeoutEnabled needs a stated deadline. It is later than the limit, so that a timeout is no answer.
	ctx, cancel := context.WithTimeout(r.Context, limit*9/8) //nolint:forbidigo // the catalogue has no Sentinel
	defer cancel()
	_, err := locker.Call(r.Context, r, limit, func() (struct{}, error) {
		s.dial(ctx)
		return struct{}{}, nil
	}, nil)
	return err == nil
}

// failedContext has ended, but with neither error of package context. Each request fails at once under it, and go-redis
// blames the Sentinel.
func failedContext() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return noReply{ctx}
}

type noReply struct{ context.Context }

func (noReply) Err() error { return locker.ErrNoReply }
