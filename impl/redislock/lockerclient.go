package redislock

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/impl/redislock/internal/backend"
	"github.com/picklock-dev/picklock/impl/redislock/internal/goredis"
)

var (
	errNilClient   = errors.New("the client is nil; pass one from redis.NewClient, NewFailoverClient or NewClusterClient")
	errUnsetClient = errors.New("the client inside the wrapper is nil; set it before the first call")

	errGraceWithoutReplicas = errors.New("WithGrace behind Sentinel needs WithReplicas, " +
		"or a former primary could go on granting; add WithReplicas(1) for one or two replicas")
)

// maxWrappers ends the search in a wrapper that embeds itself.
const maxWrappers = 32

// checkClient refuses the clients of go-redis that are not known to keep a key on one primary, such as Ring and
// MultiDBClient. It looks into wrappers and an AutoPipeliner, since no method tells what is inside. It also refuses
// those with which the grace period of c would not be safe.
func checkClient(client reflect.Value, c backend.Config, depth int) error {
	single := reflect.TypeFor[redis.Client]()
	switch {
	case client.Kind() == reflect.Pointer && client.IsNil() && client.CanAddr():
		return errUnsetClient
	case !client.IsValid():
		return errNilClient
	case client.Kind() == reflect.Pointer, client.Kind() == reflect.Interface && !client.IsNil():
		return checkClient(client.Elem(), c, depth)
	case c.Grace != 0 && client.Type() == reflect.TypeFor[redis.ClusterClient]():
		return goredis.ErrGraceOnCluster
	case c.Grace != 0 && c.Replicas == 0 && client.Type() == single && isBehindSentinel(client):
		return errGraceWithoutReplicas
	case client.Kind() != reflect.Struct, depth == maxWrappers,
		client.Type() == single, client.Type() == reflect.TypeFor[redis.ClusterClient]():
		return nil
	}
	pipeliner := client.Type() == reflect.TypeFor[redis.AutoPipeliner]()
	if client.Type().PkgPath() == single.PkgPath() && !pipeliner {
		return fmt.Errorf("a %v can move a key to another server, which would admit two holders; "+
			"pass a client from redis.NewClient, NewFailoverClient or NewClusterClient", client.Type())
	}
	commands := reflect.TypeFor[redis.Cmdable]()
	for field, value := range client.Fields() {
		isClient := field.Type.Implements(commands) || reflect.PointerTo(field.Type).Implements(commands)
		if isClient && (field.Anonymous || pipeliner && value.Kind() == reflect.Interface) {
			if err := checkClient(value, c, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}

// isBehindSentinel takes a redis.Client, which may be in an unexported field.
func isBehindSentinel(client reflect.Value) bool {
	if !client.CanAddr() || client.IsZero() {
		return false
	}
	return backend.BehindSentinel((*redis.Client)(client.Addr().UnsafePointer()).Options())
}

// checkedBackend checks the client again at its first use, because a wrapper may get it after New.
type checkedBackend struct {
	*backend.Backend
	client redis.UniversalClient
	passed atomic.Bool
}

func (b *checkedBackend) check() (err error) {
	if !b.passed.Load() {
		err = checkClient(reflect.ValueOf(b.client), b.Config, 0)
		b.passed.Store(err == nil)
	}
	return err
}

func (b *checkedBackend) Acquire(ctx context.Context, name string, wait bool) (*locker.Grant, error) {
	if err := b.check(); err != nil {
		return nil, err
	}
	return b.Backend.Acquire(ctx, name, wait)
}

func (b *checkedBackend) Inspect(ctx context.Context, name string) (Status, error) {
	if err := b.check(); err != nil {
		return Status{}, err
	}
	return b.Backend.Inspect(ctx, name)
}
