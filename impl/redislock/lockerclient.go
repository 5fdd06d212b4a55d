package redislock

import (
	"errors"
	"reflect"

	"github.com/redis/go-redis/v9"
)

var (
	errNilClient = errors.New("the client is nil; pass one from redis.NewClient, NewFailoverClient or NewClusterClient")
	errRing      = errors.New("a redis.Ring moves keys when a shard fails, which would admit two holders; " +
		"pass a client of one shard")
)

// maxWrappers ends the search in a wrapper that embeds itself.
const maxWrappers = 32

// checkClient refuses a client that a Locker cannot use safely. It follows embedded fields, because a wrapper that
// embeds an interface has no method that tells what is inside.
func checkClient(client reflect.Value, depth int) error {
	switch {
	case !client.IsValid() || client.Kind() == reflect.Pointer && client.IsNil():
		return errNilClient
	case client.Type() == reflect.TypeFor[redis.Ring]():
		return errRing
	case client.Kind() == reflect.Pointer, client.Kind() == reflect.Interface && !client.IsNil():
		return checkClient(client.Elem(), depth)
	case client.Kind() != reflect.Struct || depth == maxWrappers:
		return nil
	}
	commands := reflect.TypeFor[redis.Cmdable]()
	for field, value := range client.Fields() {
		if field.Anonymous && (field.Type.Implements(commands) || reflect.PointerTo(field.Type).Implements(commands)) {
			if err := checkClient(value, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}
