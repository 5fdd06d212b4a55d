package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

// keyCommand is the renewal of one key, and the function that gets its result.
type keyCommand struct {
	script, key, value string
	ledger             string // the second key; "" without a grace period
	record             string // the key of the record of holds; "" if the server keeps none
	ttl                any

	done     func(reply any, err error)
	obsolete func() bool // may be nil; such a command is dropped without a result
}

func (c keyCommand) args() []any {
	if c.ledger != "" {
		return []any{"EVAL", c.script, "2", c.key, c.ledger, c.value, c.ttl}
	}
	if c.record != "" {
		return []any{"EVAL", c.script, "1", c.key, c.value, c.ttl, c.record}
	}
	return []any{"EVAL", c.script, "1", c.key, c.value, c.ttl}
}

// sender carries renewals to Redis. With replicas, a command fails unless that many acknowledge it in time. send
// returns when each command has had its result.
type sender interface {
	send(ctx context.Context, commands []keyCommand, replicas int)
}

// spareSender is a sender that can do without the connections of the application's client.
type spareSender interface {
	sendOnNewConnections(ctx context.Context, commands []keyCommand, replicas int)
}

// singleSender sends each command by itself, through a client of which nothing else is known. It has no replicas.
type singleSender struct {
	runtime *locker.Runtime
	redis   impl.Redis
}

func (s singleSender) send(ctx context.Context, commands []keyCommand, _ int) {
	concurrently(s.runtime, commands, func(c keyCommand) { c.done(s.redis.Do(ctx, c.args()...)) })
}

// concurrently calls f for all items at once, and waits for the calls.
func concurrently[T any](r *locker.Runtime, items []T, f func(T)) {
	if len(items) == 1 {
		f(items[0])
		return
	}
	finished := make(chan struct{}, len(items))
	for _, item := range items {
		r.Go(func() {
			defer func() { finished <- struct{}{} }()
			f(item)
		})
	}
	for range items {
		// ranked: either way the function only returns
		select {
		case <-finished:
		case <-r.Context.Done():
		}
	}
}

// pipelines sends one pipeline to each primary, so that a silent one delays no other. A pipeline can end with WAIT,
// which counts only for the writes of its own connection.
type pipelines struct {
	goredis.Adapter
	spares            spares
	cluster           goredis.Cluster // nil for one server and behind Sentinel
	runtime           *locker.Runtime
	timeout, waitTime time.Duration
	share             poolShare // WAIT blocks its connection for as long as a replica is missing
}

// maxRedirections lets a command pass from a replica to its primary, and on to the target of a migration.
const maxRedirections = 2

// library returns the adapter of the backend's go-redis client. Its Client is nil if the backend has another kind.
func (b *Backend) library() goredis.Adapter {
	if adapter, is := b.redis.(interface{ Library() goredis.Adapter }); is {
		return adapter.Library()
	}
	return goredis.Adapter{}
}

// newPipelines returns nil unless the backend has one of go-redis's clients.
func newPipelines(b *Backend) *pipelines {
	p := &pipelines{
		Adapter: b.library(), runtime: b.runtime, timeout: b.timeout, waitTime: b.heartbeat,
		spares: spares{open: map[string][]*spare{}},
	}
	p.cluster, _ = p.Client.(goredis.Cluster)
	if _, isSingle := p.Client.(goredis.Single); !isSingle && p.cluster == nil {
		return nil
	}
	return p
}

// batch is the commands for one server.
type batch struct {
	server   *redis.Options
	client   pipeliner
	spare    bool // the connection is not one of the client
	asking   bool // the server is importing their slots
	commands []keyCommand
}

// queue adds the commands to a pipeline, and returns where their replies will be.
func (b *batch) queue(ctx context.Context, pipeline redis.Pipeliner) []*redis.Cmd {
	queued := make([]*redis.Cmd, len(b.commands))
	for i, c := range b.commands {
		if b.asking {
			pipeline.Do(ctx, "ASKING")
		}
		if b.spare {
			c.script = sparePrelude + c.script
		}
		queued[i] = pipeline.Do(ctx, c.args()...)
	}
	return queued
}

func (p *pipelines) send(ctx context.Context, commands []keyCommand, replicas int) {
	concurrently(p.runtime, p.byPrimary(ctx, commands), func(b *batch) {
		if p.cluster != nil && replicas == 0 {
			b.client = p.cluster // only WAIT needs to stay with a node, and this way the application's hooks apply
		}
		slots := p.share.of(b.server, 2)
		// ranked: a pipeline whose context has ended fails with the same error
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
			// Retries pile up here during an outage. Sending them all afterwards would delay those that still matter.
			b.commands = slices.DeleteFunc(b.commands, func(c keyCommand) bool { return c.obsolete != nil && c.obsolete() })
			if len(b.commands) > 0 {
				p.exec(ctx, b, replicas, maxRedirections)
			}
		case <-ctx.Done():
			for _, c := range b.commands {
				c.done(nil, ctx.Err())
			}
		}
	})
}

// sendOnNewConnections finds the present primary. Behind Sentinel the dialer asks for it. A Cluster's client may not
// have heard of a failover yet, so a replica gets the commands too: it has been promoted, or redirects them.
func (p *pipelines) sendOnNewConnections(ctx context.Context, commands []keyCommand, replicas int) {
	concurrently(p.runtime, p.byPrimary(ctx, commands), func(b *batch) {
		if !p.mayDial(b.server) {
			return
		}
		routes := []func(){func() { p.dial(ctx, *b, replicas, maxRedirections) }}
		if p.cluster != nil {
			p.cluster.ReloadState(ctx)
		}
		// With ClusterSlots the servers need not be a Cluster, and a writable replica would renew only its own copy.
		if p.cluster != nil && p.cluster.Options().ClusterSlots == nil {
			routes = append(routes, func() {
				if node, err := p.cluster.SlaveForKey(ctx, b.commands[0].key); err == nil && node.Options() != b.server {
					p.dial(ctx, batch{server: node.Options(), commands: b.commands}, replicas, maxRedirections)
				}
			})
		}
		concurrently(p.runtime, routes, func(route func()) { route() })
	})
}

// byPrimary splits the commands among their servers. One whose server is unknown fails at once.
func (p *pipelines) byPrimary(ctx context.Context, commands []keyCommand) (batches []*batch) {
	if p.cluster == nil {
		client := p.Client.(goredis.Single)
		return []*batch{{server: client.Options(), client: client, commands: commands}}
	}
	byNode := map[*redis.Client]*batch{}
	for _, c := range commands {
		node, err := p.cluster.MasterForKey(ctx, c.key)
		if err != nil {
			c.done(p.Result(ctx, nil, err))
			continue
		}
		if byNode[node] == nil {
			byNode[node] = &batch{server: node.Options(), client: node}
			batches = append(batches, byNode[node])
		}
		byNode[node].commands = append(byNode[node].commands, c)
	}
	return batches
}

// exec sends a batch as one pipeline, and follows a Cluster's redirections.
func (p *pipelines) exec(ctx context.Context, b *batch, replicas, redirections int) {
	waitTime := p.waitTime
	if !b.spare && b.server.ReadTimeout > 0 { // WAIT must reply before the client gives up the connection
		waitTime = max(min(waitTime, b.server.ReadTimeout/2), time.Millisecond)
	}
	var sent []*redis.Cmd
	var wait *redis.Cmd
	failure := runOnMainPool(ctx, b.client, func(pipeline redis.Pipeliner) error {
		sent = b.queue(ctx, pipeline)
		if replicas > 0 {
			wait = pipeline.Do(ctx, "WAIT", replicas, waitTime.Milliseconds())
		}
		_, err := pipeline.Exec(ctx)
		return err
	})
	unreplicated := checkReplicas(wait, replicas, waitTime, failure)
	var next []*batch
	for i, c := range b.commands {
		reply, err := sent[i].Result()
		if reply == nil {
			err = cmp.Or(err, failure) // a refused handshake is no command's own error
		} else if renewalError(reply, nil) == errKeyGone {
			c.done(reply, nil) // whatever has become of WAIT
			continue
		}
		reply, err = p.Result(ctx, reply, cmp.Or(err, unreplicated))
		if p.cluster != nil && redirections > 0 && goredis.Redirected(err) {
			next = redirect(next, b.server, c, err)
			continue
		}
		if b.spare && (errors.Is(err, redis.ErrClosed) || errors.Is(err, context.Canceled)) {
			err = locker.ErrNoReply // the spare has made room for another; the application's client is still open
		}
		c.done(reply, err)
	}
	concurrently(p.runtime, next, func(b *batch) { p.dial(ctx, *b, replicas, redirections-1) })
}

var errUnreplicated = errors.New("too few replicas acknowledged the write")

// checkReplicas returns nil if there was no WAIT, or if enough replicas have acknowledged it.
func checkReplicas(wait *redis.Cmd, replicas int, waitTime time.Duration, failure error) error {
	if wait == nil {
		return nil
	}
	count, err := wait.Int()
	if err != nil {
		return cmp.Or(wait.Err(), failure, err)
	}
	if count < replicas {
		return fmt.Errorf("%w: %d of %d within %v", errUnreplicated, count, replicas, waitTime)
	}
	return nil
}

// redirect adds a command to the batch for the server that the reply names, as in "ASK 3999 ::1:6381". The client need
// not know that server: a new shard has no slot before its first migration has ended.
func redirect(batches []*batch, from *redis.Options, c keyCommand, err error) []*batch {
	reply := goredis.ErrorReply(err)
	target := reply[strings.LastIndex(reply, " ")+1:]
	colon := strings.LastIndex(target, ":")
	sameHost, _, _ := net.SplitHostPort(from.Addr)
	host := cmp.Or(strings.Trim(target[:max(colon, 0)], "[]"), sameHost)
	address, asking := net.JoinHostPort(host, target[colon+1:]), goredis.Replied(err, "ASK")
	for _, b := range batches {
		if b.server.Addr == address && b.asking == asking {
			b.commands = append(b.commands, c)
			return batches
		}
	}
	server := *from
	server.Addr = address
	return append(batches, &batch{server: &server, asking: asking, commands: []keyCommand{c}})
}
