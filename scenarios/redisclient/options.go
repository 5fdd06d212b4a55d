// Package redisclient connects a simulated machine to Redis, through go-redis or through the direct transport.
//
// It keeps the types of go-redis from the runner. Each package that sees them compiles about 3,000 methods again.
package redisclient

import (
	"context"
	"net"
	"sync"
	"time"

	goredis "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/picklock-dev/picklock/sim"
)

// Settings are what a scenario changes about the clients of a machine.
type Settings struct {
	// Defaults keeps the timeouts and retries of go-redis.
	Defaults bool
	// These are the scenario's keys of the same names.
	Pool, Retries, IdleConnections int
}

type settingsKey struct{}

// WithSettings returns the context of a machine, from which Options and New take the settings.
func WithSettings(machine context.Context, s Settings) context.Context {
	return context.WithValue(machine, settingsKey{}, s)
}

func settingsOf(machine context.Context) Settings {
	s, _ := machine.Value(settingsKey{}).(Settings)
	return s
}

// poolSize is more connections than a client ever has: where it has to wait for one, go-redis takes a timer from a pool
// that all runs of a process share, unless the build is instrumented.
const poolSize = 1000

// Timeout is how long clients of Redis wait for an answer, unless a lock from elsewhere sets another time-out.
const Timeout = 2 * time.Second

// Options set up go-redis for a machine, with its context and dialer, and one server. It does nothing by itself:
// no greeting beyond HELLO, one protocol, no pauses drawn from a generator of the process, and nothing is sent twice.
// Time-outs are those of the direct transport. The scenario keys "production" and "retries" change these settings.
func Options(machine context.Context, dial Dialer, server string) *goredis.Options {
	quiet()
	return applySettings(machine, &goredis.Options{
		Addr: "127.0.0.1:6379", Protocol: 2, DisableIdentity: true, MaxRetries: -1, PoolSize: poolSize,
		// Without retries, a broken connection in a second pool would fail a pipeline long after the fault.
		PipelinePoolSize: -1, MinRetryBackoff: -1, MaxRetryBackoff: -1,
		ReadTimeout: Timeout, WriteTimeout: Timeout, DialTimeout: Timeout, DialerRetries: 1,
		Dialer: func(ctx context.Context, network, _ string) (net.Conn, error) {
			if err := machine.Err(); err != nil {
				return nil, err // a dial would end the library's goroutine, and whoever waits for it would wait for ever
			}
			return dial(ctx, network, server)
		},
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
}

// quiet silences go-redis, which logs what goes wrong with its connections: here that is what is asked for.
var quiet = sync.OnceFunc(func() { goredis.SetLogger(silence{}) })

type silence struct{}

func (silence) Printf(context.Context, string, ...any) {}

// retryBackoff replaces go-redis's random backoff, whose generator is shared by the whole process.
const retryBackoff = 15 * time.Millisecond

func applySettings(machine context.Context, o *goredis.Options) *goredis.Options {
	s := settingsOf(machine)
	if s.Defaults { // zero selects the default of the user's version of go-redis
		o.Protocol, o.MaxRetries, o.DialerRetries, o.ReadTimeout, o.WriteTimeout, o.DialTimeout = 0, 0, 0, 0, 0, 0
		o.PipelinePoolSize, o.MinRetryBackoff, o.MaxRetryBackoff = 0, retryBackoff, retryBackoff
	}
	if s.Pool > 0 && sim.Instrumented() { // see poolSize
		o.PoolSize = s.Pool
	}
	if s.Retries > 0 {
		o.MaxRetries = s.Retries
	}
	return o
}
