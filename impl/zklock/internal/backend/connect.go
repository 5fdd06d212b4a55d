package backend

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// Ensemble says how to reach the servers.
type Ensemble struct {
	Servers     []string
	Dial        zk.Dialer
	Credentials []Credential
	// Lookup returns the addresses of a host. If it is nil, Dial gets the host names.
	Lookup func(ctx context.Context, host string) ([]string, error)
	// ReplyBytes limits a reply, and so the buffer of each connection; 0 = no limit.
	ReplyBytes int

	// crashed is closed when a simulated machine ends. It starts no dial from then on, so nothing must wait for one.
	crashed <-chan struct{}
}

// Credential is an argument of zk.Conn.AddAuth.
type Credential struct {
	Scheme string
	Secret []byte
}

const (
	// leastConnectWait is how long Connect waits for a session, if the session timeout is shorter.
	leastConnectWait = 10 * time.Second
	// requestBytes replaces the client library's send buffer of 1.5 MB. Its largest request restores 128 KiB of watches.
	requestBytes = 160 << 10
)

// Connect returns a Backend on a connection of its own, once that has a session. It fills in the Client and the Events
// of config, and the granted timeout.
func Connect(r *locker.Runtime, config Config, e Ensemble) (*Backend, error) {
	b, err := dialBackend(r, config, e)
	if err == nil {
		b.start()
	}
	return b, err
}

// dialBackend returns a Backend that has a session, and has yet to be started.
func dialBackend(r *locker.Runtime, config Config, e Ensemble) (*Backend, error) {
	t := &transport{runtime: r, dial: e.Dial, crashed: e.crashed, addresses: addresses{runtime: r, lookup: e.Lookup}}
	config.Timing.Granted = t.grantedTimeout
	b := newBackend(r, config)
	t.timing, t.patience = b.Timing, b.Timing.Timeout
	t.urgent = func() bool { return len(b.renewals.Holds()) > 0 }
	library, events, err := zk.Connect(e.Servers, config.Timing.Lease, zk.WithDialer(t.open), zk.WithHostProvider(t),
		zk.WithLogger(t), zk.WithLogInfo(false), zk.WithMaxConnBufferSize(requestBytes), zk.WithMaxBufferSize(e.ReplyBytes))
	if err != nil {
		return nil, err
	}
	t.library, b.transport, b.Client, b.Events = library, t, library, events
	if err := t.awaitSession(e.Credentials); err != nil {
		t.close()
		return nil, err
	}
	return b, nil
}

// awaitSession returns once the connection has a session and its credentials. The client library sends them again
// after each reconnect.
func (t *transport) awaitSession(credentials []Credential) error {
	r, limit := t.runtime, max(t.timing.Lease, leastConnectWait)
	ctx, cancel := impl.WithTimeout(context.Background(), r.Clock, limit)
	defer cancel()
	for failures := 1; ; failures++ {
		_, err := locker.Call(ctx, r, limit, func() (struct{}, error) { return struct{}{}, t.authenticate(credentials) }, nil)
		if err == nil || errors.Is(err, zk.ErrAuthFailed) {
			return err
		}
		if impl.Sleep(ctx, r.Clock, locker.Backoff(failures)) != nil {
			return fmt.Errorf("%w within %v: %s", zk.ErrNoServer, limit, t.lastFailure())
		}
	}
}

func (t *transport) authenticate(credentials []Credential) error {
	for _, c := range credentials {
		if err := t.library.AddAuth(c.Scheme, c.Secret); err != nil {
			return fmt.Errorf("credentials of the scheme %q: %w", c.Scheme, err)
		}
	}
	_, err := t.library.Sync("/") // needs no permission
	return err
}
