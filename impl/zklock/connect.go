package zklock

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/zklock/internal/backend"
	"github.com/picklock-dev/picklock/impl/zklock/internal/recipe"
)

// Option configures [Connect].
type Option func(*config)

type config struct {
	timeout     time.Duration
	credentials []backend.Credential
	acl         []zk.ACL
	dial        zk.Dialer
	lookup      func(ctx context.Context, host string) ([]string, error)
	options     locker.Options
}

// WithSessionTimeout sets the session timeout to request; the default is 10 s. The server may grant another, usually
// between 4 and 40 s. A crashed holder blocks its locks for about this long. A hold survives an outage of a sixth of
// the timeout, and of two fifths once the Locker has been renewing for half of it.
func WithSessionTimeout(timeout time.Duration) Option { return func(c *config) { c.timeout = timeout } }

// WithAuth adds credentials, such as the scheme "digest" with "user:password". ZooKeeper accepts any digest, so a
// wrong password shows as zk.ErrNoAuth when a protected lock is acquired.
func WithAuth(scheme string, secret []byte) Option {
	credential := backend.Credential{Scheme: scheme, Secret: slices.Clone(secret)}
	return func(c *config) { c.credentials = append(c.credentials, credential) }
}

// WithACL sets the ACL of every node that the Locker creates; the default is open access. It must let all contenders
// create, read and delete.
func WithACL(acl ...zk.ACL) Option { return func(c *config) { c.acl = slices.Clone(acl) } }

// WithDialer sets the function that opens connections, for example with TLS. It receives unresolved host names, and
// can be called from several goroutines at once. If one name stands for several servers, it must vary the address.
func WithDialer(dial zk.Dialer) Option { return func(c *config) { c.dial, c.lookup = dial, nil } }

// WithLogger reports failed renewals and releases, lost holds, retries and reconnects as warnings. The default, nil,
// logs nothing.
func WithLogger(logger *slog.Logger) Option { return func(c *config) { c.options.Logger = logger } }

// WithoutReentry makes a call with a hold's context queue like any other, so goroutines that share that context exclude
// each other. A nested call for the same name then waits for itself.
func WithoutReentry() Option { return func(c *config) { c.options.NoReentry = true } }

const (
	defaultTimeout = 10 * time.Second
	leastTimeout   = 100 * time.Millisecond

	nodePrefix                    = "lock-"
	clockDrift                    = 10_000 // parts per million
	retryPause, longestRetryPause = 50 * time.Millisecond, time.Second
)

// Connect returns a Locker on ZooKeeper 3.5 or later. Each server is a host or host:port. Connect waits for a session,
// and fails if it has none within the session timeout or 10 s, whichever is longer.
func Connect(servers []string, options ...Option) (*Locker, error) {
	l, err := connect(servers, options)
	if err != nil {
		return nil, fmt.Errorf("zklock: connect to %q: %w", servers, err)
	}
	return l, nil
}

func connect(servers []string, options []Option) (*Locker, error) {
	c := config{timeout: defaultTimeout, acl: zk.WorldACL(zk.PermAll), dial: net.DialTimeout}
	c.lookup = net.DefaultResolver.LookupHost
	for i, option := range options {
		if option == nil {
			return nil, fmt.Errorf("option %d is nil; leave it out", i+1)
		}
		option(&c)
	}
	if err := c.validate(servers); err != nil {
		return nil, err
	}
	env := locker.Production()
	runtime := locker.NewRuntime(env, c.options)
	b, err := backend.Connect(runtime, backend.Config{
		Random: env.Random, Timing: recipe.Timing{Lease: c.timeout, Drift: clockDrift}, ACL: c.acl, Prefix: nodePrefix,
		Holder: locker.Process(), Retry: retryPause, RetryMax: longestRetryPause,
	}, backend.Ensemble{Servers: servers, Dial: c.dial, Lookup: c.lookup, Credentials: c.credentials})
	if err != nil {
		return nil, err
	}
	return &Locker{locker.New("zklock", runtime, b), b}, nil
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
