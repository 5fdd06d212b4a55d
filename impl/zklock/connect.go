package zklock

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// Option configures [Connect].
type Option func(*config)

type config struct {
	timeout     time.Duration
	credentials []credential
	acl         []zk.ACL
	dial        zk.Dialer
}

type credential struct {
	scheme string
	secret []byte
}

// WithSessionTimeout sets the session timeout to request; the default is 10 s. The server may grant another, usually
// between 4 and 40 s. A crashed holder blocks its locks for about this long. A new hold survives an outage of a fifth
// of the timeout, and an older one of almost half.
func WithSessionTimeout(timeout time.Duration) Option { return func(c *config) { c.timeout = timeout } }

// WithAuth adds credentials, such as the scheme "digest" with "user:password". ZooKeeper accepts any digest, so a
// wrong password shows as zk.ErrNoAuth when a protected lock is acquired.
func WithAuth(scheme string, secret []byte) Option {
	return func(c *config) { c.credentials = append(c.credentials, credential{scheme, slices.Clone(secret)}) }
}

// WithACL sets the ACL of every node that the Locker creates; the default is open access. It must let all contenders
// create, read and delete.
func WithACL(acl ...zk.ACL) Option { return func(c *config) { c.acl = slices.Clone(acl) } }

// WithDialer sets the function that opens connections, for example with TLS. It receives unresolved host names.
func WithDialer(dial zk.Dialer) Option { return func(c *config) { c.dial = dial } }

const (
	defaultTimeout = 10 * time.Second
	leastTimeout   = 100 * time.Millisecond
	// requestBytes replaces the client library's send buffer of 1.5 MB. Its largest request restores 128 KiB of watches.
	requestBytes = 160 << 10
)

// Connect returns a Locker on ZooKeeper 3.5 or later. Each server is a host or host:port. Connect waits for a session,
// and fails if it has none within the session timeout or 10 s, whichever is longer.
func Connect(servers []string, options ...Option) (*Locker, error) {
	c := config{timeout: defaultTimeout, acl: zk.WorldACL(zk.PermAll), dial: net.DialTimeout}
	for _, option := range options {
		option(&c)
	}
	core, err := c.connect(servers)
	if err != nil {
		return nil, fmt.Errorf("zklock: connect to %q: %w", servers, err)
	}
	return &Locker{core}, nil
}

func (c *config) validate(servers []string) error {
	for _, server := range zk.FormatServers(servers) {
		host, port, _ := net.SplitHostPort(server)
		if _, err := strconv.ParseUint(port, 10, 16); err != nil || host == "" || strings.ContainsAny(host, ",/ ") {
			return errors.New("give each server as its own host:port, without a path")
		}
	}
	const needed = zk.PermCreate | zk.PermRead | zk.PermDelete
	var granted int32
	for _, entry := range c.acl {
		granted |= entry.Perms
	}
	switch {
	case len(servers) == 0:
		return errors.New("the list of servers is empty")
	case c.timeout < leastTimeout || c.timeout > longest:
		return fmt.Errorf("the session timeout is %v; choose one from %v to %v", c.timeout, leastTimeout, longest)
	case granted&needed != needed:
		return errors.New("the ACL must grant create, read and delete")
	case c.dial == nil:
		return errors.New("the dialer is nil; leave out WithDialer to use TCP")
	}
	return nil
}

func (c *config) connect(servers []string) (*locker.Locker, error) {
	if err := c.validate(servers); err != nil {
		return nil, err
	}
	env := locker.Production()
	transport := &transport{dial: c.dial, clock: env.Clock, handshake: max(c.timeout/3, time.Second)}
	dial, granted := WatchTimeout(transport.open)
	conn, events, err := zk.Connect(servers, c.timeout, zk.WithDialer(dial), zk.WithHostProvider(transport),
		zk.WithLogger(transport), zk.WithLogInfo(false), zk.WithMaxConnBufferSize(requestBytes))
	if err != nil {
		return nil, err
	}
	env.ZooKeeper, env.SessionEvents, env.SessionTimeout = conn, events, granted
	b, err := newBackend(env, impl.Settings{Name: "/", Lease: c.timeout, ACL: c.acl})
	if err == nil {
		err = c.awaitSession(b.runtime, conn, transport)
	}
	if err != nil {
		conn.Close()
		return nil, err
	}
	b.disconnect = conn.Close
	return locker.New("zklock", b.runtime, b), nil
}

// awaitSession returns once the connection has a session and its credentials. The client library sends them again
// after each reconnect.
func (c *config) awaitSession(r *locker.Runtime, conn *zk.Conn, transport *transport) error {
	limit := max(c.timeout, defaultTimeout)
	ctx, cancel := impl.WithTimeout(context.Background(), r.Clock, limit)
	defer cancel()
	for failures := 1; ; failures++ {
		_, err := locker.Call(ctx, r, limit, func() (struct{}, error) { return struct{}{}, c.authenticate(conn) }, nil)
		if err == nil || errors.Is(err, zk.ErrAuthFailed) {
			return err
		}
		if impl.Sleep(ctx, r.Clock, locker.Backoff(failures)) != nil {
			return fmt.Errorf("%w within %v: %s", zk.ErrNoServer, limit, transport.lastFailure())
		}
	}
}

func (c *config) authenticate(conn *zk.Conn) error {
	for _, credential := range c.credentials {
		if err := conn.AddAuth(credential.scheme, credential.secret); err != nil {
			return fmt.Errorf("credentials of the scheme %q: %w", credential.scheme, err)
		}
	}
	_, err := conn.Sync("/") // needs no permission
	return err
}
