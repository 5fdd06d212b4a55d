package redislock

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/auth"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

const testUser, testPassword = "app", "secret"

// streamedCredentials stands for a provider of rotating tokens.
type streamedCredentials struct{}

func (streamedCredentials) Subscribe(auth.CredentialsListener) (auth.Credentials, auth.UnsubscribeFunc, error) {
	return auth.NewBasicCredentials(testUser, testPassword), func() error { return nil }, nil
}

type openLimiter struct{}

func (openLimiter) Allow() error       { return nil }
func (openLimiter) ReportResult(error) {}

// credentialOptions are the ways in which go-redis can authenticate a new connection.
var credentialOptions = map[string]func(*redis.Options){
	"Password": func(o *redis.Options) { o.Username, o.Password = testUser, testPassword },
	"CredentialsProvider": func(o *redis.Options) {
		o.CredentialsProvider = func() (string, string) { return testUser, testPassword }
	},
	"CredentialsProviderContext": func(o *redis.Options) {
		o.CredentialsProviderContext = func(context.Context) (string, string, error) { return testUser, testPassword, nil }
	},
	"StreamingCredentialsProvider": func(o *redis.Options) { o.StreamingCredentialsProvider = streamedCredentials{} },
}

// connectionOptions sets the options of go-redis for connections and pools. The transports need a server's
// addresses, so the test adds them.
func connectionOptions() map[string]func(*redis.Options) {
	return map[string]func(*redis.Options){
		"defaults":   func(*redis.Options) {},
		"ClientName": func(o *redis.Options) { o.ClientName, o.IdentitySuffix = "billing", "test" },
		"Dialer":     func(o *redis.Options) { o.Dialer = new(net.Dialer).DialContext },
		"OnConnect": func(o *redis.Options) {
			o.OnConnect = func(ctx context.Context, c *redis.Conn) error { return c.Select(ctx, 2).Err() }
		},
		"Protocol":     func(o *redis.Options) { o.Protocol, o.DisableIdentity = 2, true },
		"DB":           func(o *redis.Options) { o.DB = 1 },
		"MaxRetries":   func(o *redis.Options) { o.MaxRetries = -1 },
		"RetryBackoff": func(o *redis.Options) { o.MinRetryBackoff, o.MaxRetryBackoff = -1, -1 },
		"DialerRetries": func(o *redis.Options) {
			o.DialTimeout, o.DialerRetries, o.DialerRetryTimeout = time.Minute, 1, time.Second
			o.DialerRetryBackoff = func(int) time.Duration { return time.Millisecond }
		},
		"no timeouts":           func(o *redis.Options) { o.ReadTimeout, o.WriteTimeout = -1, -1 },
		"no deadlines":          func(o *redis.Options) { o.ReadTimeout, o.WriteTimeout = -2, -2 },
		"ContextTimeoutEnabled": func(o *redis.Options) { o.ContextTimeoutEnabled = true },
		"BufferSize":            func(o *redis.Options) { o.ReadBufferSize, o.WriteBufferSize = 512, 512 },
		"PipelinePoolSize":      func(o *redis.Options) { o.PipelinePoolSize = 1 },
		"no pipeline pool":      func(o *redis.Options) { o.PipelinePoolSize = -1 },
		"AutoPipelineOptions":   func(o *redis.Options) { o.AutoPipelineOptions = &redis.AutoPipelineOptions{} },
		"PoolFIFO":              func(o *redis.Options) { o.PoolFIFO, o.MinIdleConns = true, 3 },
		"PoolSize":              func(o *redis.Options) { o.PoolSize, o.PoolTimeout = 1, time.Minute },
		"MaxConcurrentDials":    func(o *redis.Options) { o.MaxConcurrentDials = 1 },
		"MaxIdleConns":          func(o *redis.Options) { o.MaxIdleConns, o.MaxActiveConns = 1, 2 },
		"ConnMaxIdleTime":       func(o *redis.Options) { o.ConnMaxIdleTime = time.Second },
		"ConnMaxLifetime": func(o *redis.Options) {
			o.ConnMaxLifetime, o.ConnMaxLifetimeJitter = 2*time.Second, time.Second
		},
		"Limiter": func(o *redis.Options) { o.Limiter = openLimiter{} },
		"PushNotificationProcessor": func(o *redis.Options) {
			o.PushNotificationProcessor = redis.NewPushNotificationProcessor()
		},
		"MaintNotificationsConfig": func(o *redis.Options) {
			o.MaintNotificationsConfig = &maintnotifications.Config{Mode: maintnotifications.ModeDisabled}
		},
		"ClientSideCacheConfig": func(o *redis.Options) { o.ClientSideCacheConfig = &redis.ClientSideCacheConfig{} },
	}
}

// terminateTLS puts TLS in front of a server, and returns the option of a client that uses it.
func terminateTLS(t *testing.T, target string) func(*redis.Options) {
	certified := httptest.NewTLSServer(nil) // only for its certificate
	certified.Close()
	listener, err := tls.Listen("tcp", "127.0.0.1:0", certified.TLS)
	succeed(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	forward := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", target)
			if err != nil {
				_ = client.Close()
				continue
			}
			go forward(client, server)
			go forward(server, client)
		}
	}()
	roots := certified.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs
	return func(o *redis.Options) { o.Addr, o.TLSConfig = listener.Addr().String(), &tls.Config{RootCAs: roots} }
}

// serverForEachOption starts a Redis that needs credentials, and returns connectionOptions with its transports.
func serverForEachOption(t *testing.T) (*realserver.Redis, map[string]func(*redis.Options)) {
	directory, err := os.MkdirTemp("", "") // t.TempDir can be too long for a socket's path
	succeed(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(directory) })
	socket := filepath.Join(directory, "redis")
	server := realserver.NewNetwork(t).Redis("unixsocket "+socket, "user "+testUser+" on >"+testPassword+" ~* &* +@all")
	server.Do("ACL", "SETUSER", "default", "-@scripting") // a connection without credentials cannot renew
	options := connectionOptions()
	options["Network"] = func(o *redis.Options) { o.Network, o.Addr = "unix", socket }
	options["TLSConfig"] = terminateTLS(t, server.Direct)
	return server, options
}

// The server closes every connection, so each hold's next renewal has to dial and to authenticate.
func TestHoldSurvivesABrokenConnectionWithEachOption(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	server, options := serverForEachOption(t)
	holds := map[string]impl.Hold{}
	for option, set := range options {
		for credentials, authenticate := range credentialOptions {
			// A buffer size gives pipelines a pool of their own on every version of go-redis.
			for pools, buffer := range map[string]int{"default pools": 0, "pipeline buffer": 1 << 16} {
				o := &redis.Options{Addr: server.Direct, PipelineReadBufferSize: buffer, PipelineWriteBufferSize: buffer}
				set(o)
				authenticate(o)
				client := redis.NewClient(o)
				t.Cleanup(func() { _ = client.Close() })
				name := option + ", " + credentials + ", " + pools
				holds[name] = troubledHold(t, client, name)
			}
		}
	}
	server.Do("CLIENT", "KILL", "USER", testUser)
	broken := time.Now()
	for name, hold := range holds {
		realserver.Await(t, "a renewal with "+name, func() bool { return renewedSince(hold, broken) })
		if err := context.Cause(hold.Context()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestHoldIsARivalUntilReleaseReturnsWithEachOption(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	server, options := serverForEachOption(t)
	for option, set := range options {
		for credentials, authenticate := range credentialOptions {
			t.Run(option+", "+credentials, func(t *testing.T) {
				o := &redis.Options{Addr: server.Direct}
				set(o)
				authenticate(o)
				client := redis.NewClient(o)
				t.Cleanup(func() { _ = client.Close() })
				tryDuringARelease(t, client)
			})
		}
	}
}

// tryDuringARelease holds a release back, and tries the lock before and after its caller has given up.
func tryDuringARelease(t *testing.T, client redis.UniversalClient) {
	locks := newLocker(t, client, patientLease)
	hold := mustAcquire(t, locks, t.Name())
	var requests atomic.Int64
	sending, refusedAgain := make(chan struct{}), make(chan struct{})
	resume := sync.OnceFunc(func() { close(refusedAgain) })
	defer resume()
	client.AddHook(stepHook{step: func(cmd redis.Cmder, replied bool) {
		switch {
		case cmd.Name() != "evalsha":
		case !replied && requests.Add(1) == 1:
			close(sending)
			<-refusedAgain
		case replied && requests.Load() == 3: // the first attempt of the second try
			resume()
		}
	}})
	releasing, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	released := make(chan error, 1)
	go func() { released <- hold.Release(releasing) }()
	<-sending
	_, err := locks.TryAcquire(within(t, 20*time.Second), t.Name())
	if n := requests.Load() - 1; !errors.Is(err, ErrTaken) || n != 1 {
		t.Fatalf("during Release: got %v after %d requests, want ErrTaken after one", err, n)
	}
	giveUp()
	if err := <-released; !errors.Is(err, context.Canceled) {
		t.Fatalf("Release returned %v", err)
	}
	next, err := locks.TryAcquire(t.Context(), t.Name())
	succeed(t, err)
	succeed(t, hold.Release(t.Context()), next.Release(t.Context())) // neither was lost
}

// A planned failover behind one address leaves the pool full of connections to what is now a replica. Only the
// client's pool can renew the hold, since a hook renames its key.
func TestRenewalPassesConnectionsToAFormerPrimary(t *testing.T) {
	long.ForChange(t)
	t.Parallel()
	network := realserver.NewNetwork(t)
	first := network.Redis()
	host, port, _ := net.SplitHostPort(first.Direct)
	second := network.Redis("replicaof " + host + " " + port)
	var primary atomic.Pointer[realserver.Redis]
	primary.Store(first)
	client := redis.NewClient(&redis.Options{
		Addr: first.Direct, PoolSize: 15, MaxRetries: 15, MaxRetryBackoff: -1, PipelineReadBufferSize: 1 << 16,
		Dialer: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, primary.Load().Direct)
		},
	})
	t.Cleanup(func() { _ = client.Close() })
	client.AddHook(tenant{})
	fillPool(t, client)
	hold := troubledHold(t, client, "job")
	realserver.Await(t, "the replica to have the keys", func() bool { return second.Do("DBSIZE") == first.Do("DBSIZE") })
	second.Do("REPLICAOF", "NO", "ONE")
	primary.Store(second)
	host, port, _ = net.SplitHostPort(second.Direct)
	first.Do("REPLICAOF", host, port)
	awaitRenewal(t, hold)
}
