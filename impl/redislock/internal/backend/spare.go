package backend

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"
)

// maxSpares bounds the connections that a Locker opens to one server beside the client's pool.
const maxSpares = 4

// errKeyUnseen ends no hold. A hook of the client may rename keys or choose the server, and a spare has no hooks.
var errKeyUnseen = errors.New("a connection without the client's hooks does not find the key")

// spare is a connection for one batch.
type spare struct {
	client *redis.Client
	cancel context.CancelFunc
}

func (s *spare) close() {
	s.cancel()
	_ = s.client.Close()
}

// spares has the open spare connections of each server, the oldest first.
type spares struct {
	mutex sync.Mutex // never held across a wait
	open  map[string][]*spare
}

// add returns the connection that has to make room, or nil. The oldest ones stay, since the server may only be slow.
// So does the new one, since an outage may just have ended.
func (all *spares) add(address string, s *spare) (evicted *spare) {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	open := all.open[address]
	if len(open) == maxSpares {
		evicted = open[maxSpares/2]
		open = slices.Delete(open, maxSpares/2, maxSpares/2+1)
	}
	all.open[address] = append(open, s)
	return evicted
}

func (all *spares) remove(address string, s *spare) {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	all.open[address] = slices.DeleteFunc(all.open[address], func(other *spare) bool { return other == s })
	if len(all.open[address]) == 0 {
		delete(all.open, address)
	}
}

// BehindSentinel reports whether the options are those of a client from redis.NewFailoverClient.
func BehindSentinel(server *redis.Options) bool { return server.Addr == "FailoverClient" }

// mayDial allows a spare connection behind Sentinel only if the pool is exhausted. That dialer is part of the client:
// if it reaches no Sentinel, the client hears of no failover until it dials again, which idle connections put off.
func (p *pipelines) mayDial(server *redis.Options) bool {
	client, has := p.Client.(redis.UniversalClient)
	if !has || !BehindSentinel(server) {
		return true
	}
	pool := client.PoolStats()
	size := min(server.PoolSize, cmp.Or(server.MaxActiveConns, server.PoolSize))
	// A request whose dial hangs has taken a place in the pool, but is no connection yet.
	return pool.IdleConns == 0 && int(pool.TotalConns+pool.PendingRequests) >= size
}

// dial sends a batch over a connection of its own, with the application's dialer and credentials.
func (p *pipelines) dial(ctx context.Context, b batch, replicas, redirections int) {
	ctx, cancel := context.WithCancel(ctx)
	limit := min(p.timeout, 2*usualReadTimeout)
	s := &spare{redis.NewClient(spareOptions(b.server, dialWhile(ctx, b.server), limit, limit+p.waitTime)), cancel}
	evicted := p.spares.add(b.server.Addr, s)
	if evicted != nil {
		evicted.close()
	}
	defer p.spares.remove(b.server.Addr, s)
	defer s.close()
	if b.server.ReadTimeout < 0 {
		defer p.runtime.Clock.AfterFunc(2*limit, s.close).Stop()
	}
	b.client, b.spare = s.client, true
	p.exec(ctx, &b, replicas, redirections)
}

type dialer = func(ctx context.Context, network, address string) (net.Conn, error)

// dialWhile ends a dial once it is no longer wanted. go-redis would let it outlive its request and its client.
func dialWhile(wanted context.Context, o *redis.Options) dialer {
	return func(limited context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithCancel(limited)
		defer cancel()
		defer context.AfterFunc(wanted, cancel)()
		return o.Dialer(ctx, network, address)
	}
}

func spareOptions(o *redis.Options, dial dialer, dialTimeout, readTimeout time.Duration) *redis.Options {
	if o.ReadTimeout < 0 {
		readTimeout = -2 // the connections of this dialer take no deadlines
	}
	return &redis.Options{
		Network: o.Network, Addr: o.Addr, Dialer: dial, TLSConfig: o.TLSConfig, OnConnect: o.OnConnect,
		ClientName: o.ClientName, Protocol: o.Protocol, DB: o.DB, Username: o.Username, Password: o.Password,
		CredentialsProvider: o.CredentialsProvider, CredentialsProviderContext: o.CredentialsProviderContext,
		StreamingCredentialsProvider: o.StreamingCredentialsProvider,

		DialTimeout: dialTimeout, ReadTimeout: readTimeout, DialerRetries: 1, MaxRetries: -1,
		PoolSize:                 2, // after as many failed dials as it has places, a pool goes on dialling by itself
		DisableIdentity:          true,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	}
}
