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
)

var (
	errNilClient   = errors.New("the client is nil; pass one from redis.NewClient, NewFailoverClient or NewClusterClient")
	errUnsetClient = errors.New("the client inside the wrapper is nil; set it before the first call")
)

// maxWrappers ends the search in a wrapper that embeds itself.
const maxWrappers = 32

// checkClient refuses the clients of go-redis that are not known to keep a key on one primary, such as Ring and
// MultiDBClient. It looks into wrappers and an AutoPipeliner, since no method tells what is inside.
func checkClient(client reflect.Value, depth int) error {
	single := reflect.TypeFor[redis.Client]()
	switch {
	case client.Kind() == reflect.Pointer && client.IsNil() && client.CanAddr():
		return errUnsetClient
	case !client.IsValid():
		return errNilClient
	case client.Kind() == reflect.Pointer, client.Kind() == reflect.Interface && !client.IsNil():
		return checkClient(client.Elem(), depth)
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
			if err := checkClient(value, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkedBackend checks the client again at its first use, because a wrapper may get it after New.
type checkedBackend struct {
	*backend.Backend
	client redis.UniversalClient
	passed atomic.Bool
}

func (b *checkedBackend) check() (err error) {
	if !b.passed.Load() {
		err = checkClient(reflect.ValueOf(b.client), 0)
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
