package realload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/redislock"
	"github.com/picklock-dev/picklock/scenarios"
)

type redisSession struct {
	name    string
	options redis.Options
	sent    func()
	admin   *redis.Client
	clients []*redis.Client
	keys    sync.Map // arguments that contain the name
}

// The sizes of the probes.
const (
	redisWorkers = 32
	scriptCalls  = 10
	largeReply   = 32_000
	subscribers  = 32
)

func openRedis(ctx context.Context, address, name string, sent func()) (session, error) {
	options, valid := redisOptions(address)
	if !valid {
		return nil, errors.New("the address is not valid; want host:port or redis://user:password@host:port, " +
			"with special characters percent-encoded")
	}
	redis.SetLogger(quietRedis{})
	options.Protocol, options.DisableIdentity, options.MaxRetries, options.DialerRetries = 2, true, -1, 1
	options.PoolSize, options.DialTimeout, options.ReadTimeout = redisWorkers, patience, patience
	options.MaintNotificationsConfig = &maintnotifications.Config{Mode: maintnotifications.ModeDisabled}
	s := &redisSession{name: name, options: *options, sent: sent, admin: redis.NewClient(options)}
	err := s.ping(ctx)
	if err == nil {
		err = s.claimSlot(ctx)
	}
	if err != nil {
		_ = s.admin.Close()
		return nil, err
	}
	return s, nil
}

// redisOptions reads an address. It gives no reason for refusing one, since that could repeat a password.
func redisOptions(address string) (options *redis.Options, valid bool) {
	if !strings.Contains(address, "://") {
		return &redis.Options{Addr: address}, strings.HasPrefix(address, "/") || !strings.Contains(address, "@")
	}
	options, err := redis.ParseURL(address)
	if err != nil {
		return nil, false
	}
	// A # or ? in a password ends the URL early, and its beginning would be dialled as a port.
	hasUser := options.Username+options.Password != ""
	return options, hasUser || options.Network == "unix" || !strings.Contains(address, "@")
}

// mostSlotTries makes it all but certain to hit a slot of a node in a cluster of 100.
const mostSlotTries = 2000

// claimSlot gives the name a hash tag that this server serves, so that all keys of the session share a slot on a node
// of a Redis Cluster.
func (s *redisSession) claimSlot(ctx context.Context) error {
	for try := range mostSlotTries {
		tagged := fmt.Sprintf("{%s-%d}", s.name, try)
		if err := s.admin.Exists(ctx, tagged).Err(); !redis.HasErrorPrefix(err, "MOVED") {
			s.name = tagged
			return err
		}
	}
	return errors.New("this node of a cluster serves no slot; name a primary")
}

type quietRedis struct{}

func (quietRedis) Printf(context.Context, string, ...any) {}

func (s *redisSession) lockName() string { return s.name }

func (s *redisSession) ping(ctx context.Context) error { return s.admin.Ping(ctx).Err() }

func (s *redisSession) connect(ctx context.Context, environment *impl.Environment) error {
	// A subscription dials with these options but without the hooks, so the dialer counts the requests.
	options, dial := s.options, redis.NewDialer(&s.options)
	options.Dialer = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return countedConn{conn, func([]byte) { s.sent() }}, nil
	}
	client := redis.NewClient(&options)
	client.AddHook(s)
	s.clients = append(s.clients, client)
	environment.Redis = redislock.FromGoRedis(client)
	environment.Redises = []impl.Redis{environment.Redis}
	return client.Ping(ctx).Err()
}

// DialHook completes redis.Hook.
func (s *redisSession) DialHook(next redis.DialHook) redis.DialHook { return next }

// ProcessHook notes the keys that a lock derives from its name, so that removing them needs no scan of the database.
func (s *redisSession) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		for _, arg := range cmd.Args() {
			if key, ok := arg.(string); ok && strings.Contains(key, s.name) {
				s.keys.LoadOrStore(key, nil)
			}
		}
		return next(ctx, cmd)
	}
}

// ProcessPipelineHook completes redis.Hook. Built-in locks use no pipelines.
func (s *redisSession) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (s *redisSession) close(ctx context.Context) error {
	defer s.admin.Close()
	for _, client := range s.clients {
		_ = client.Close()
	}
	var keys []string
	for key := range s.keys.Range {
		keys = append(keys, key.(string))
	}
	if len(keys) == 0 {
		return nil
	}
	return s.admin.Del(ctx, keys...).Err()
}

// calibrate divides the CPU time that the server reports by the requests made. That holds whether or not the client
// can saturate it.
func (s *redisSession) calibrate(ctx context.Context, probe time.Duration) (scenarios.Profile, error) {
	small, large := s.name+":small", s.name+":large"
	s.keys.Store(small, nil)
	s.keys.Store(large, nil)
	err := errors.Join(s.admin.Set(ctx, small, "x", time.Hour).Err(),
		s.admin.Set(ctx, large, strings.Repeat("x", largeReply), time.Hour).Err())
	cost := func(workers int, args ...any) time.Duration {
		if err != nil {
			return 0
		}
		before, first := s.cpuTime(ctx)
		n, second := repeat(ctx, probe, workers, func(int) error { return s.admin.Do(ctx, args...).Err() })
		after, third := s.cpuTime(ctx)
		err = cmp.Or(first, second, third)
		return (after - before) / time.Duration(n)
	}
	command := cost(redisWorkers, "GET", small)
	script := cost(redisWorkers, "EVAL", "return 1", 1, small)
	calls := cost(redisWorkers, "EVAL", strings.Repeat("redis.call('GET', KEYS[1]) ", scriptCalls)+"return 1", 1, small)
	reply := cost(redisWorkers, "GET", large)
	unheard := cost(1, "PUBLISH", s.name, "x")
	for range subscribers {
		subscription := s.admin.Subscribe(ctx, s.name)
		defer subscription.Close()
		if _, failed := subscription.ReceiveTimeout(ctx, patience); failed != nil {
			return scenarios.Profile{}, cmp.Or(err, failed)
		}
		go func() {
			for open := error(nil); open == nil; {
				_, open = subscription.Receive(ctx)
			}
		}()
	}
	heard := cost(1, "PUBLISH", s.name, "x")
	return scenarios.Profile{Redis: scenarios.RedisTimes{
		Command: command, Script: script - command, Call: (calls - script) / scriptCalls,
		Kilobyte: (reply - command) * 1000 / largeReply, Subscriber: (heard - unheard) / subscribers,
	}}, err
}

func (s *redisSession) cpuTime(ctx context.Context) (sum time.Duration, err error) {
	info := s.admin.InfoMap(ctx, "cpu")
	for _, field := range []string{"used_cpu_sys", "used_cpu_user"} {
		seconds, err := strconv.ParseFloat(info.Item("CPU", field), 64)
		if err != nil {
			return 0, fmt.Errorf("calibration needs %s of INFO CPU: %w", field, cmp.Or(info.Err(), err))
		}
		sum += time.Duration(seconds * float64(time.Second))
	}
	return sum, nil
}
