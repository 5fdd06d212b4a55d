package forms

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// record is what people like to find when they look at a lock on the server.
type record struct {
	Owner string    `json:"owner"`
	Host  string    `json:"host"`
	Since time.Time `json:"since"`
}

// newJSON makes a lock whose record says in JSON who has it.
func newJSON(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	return c.mutex(func(ctx context.Context, token string) (bool, error) {
		value, err := json.Marshal(record{Owner: token, Host: m.Name(), Since: time.Now()})
		if err != nil {
			return false, err
		}
		if c.lacks(makeAtOnce) {
			return c.makeInSteps(ctx, value)
		}
		return c.redis.SetNX(ctx, c.key, value, c.lease).Result()
	}, c.deleteJSON)
}

// makeInSteps looks whether there is a record, makes one, and gives others time to overwrite it before it looks again.
func (c *client) makeInSteps(ctx context.Context, value []byte) (bool, error) {
	if n, err := c.redis.Exists(ctx, c.key).Result(); n > 0 || err != nil {
		return false, err
	}
	if err := c.redis.Set(ctx, c.key, value, c.lease).Err(); err != nil {
		return false, err
	}
	if err := sleep(ctx, shortPause); err != nil {
		return false, err
	}
	now, err := c.redis.Get(ctx, c.key).Bytes()
	return bytes.Equal(now, value), ignoreNil(err)
}

var deleteJSON = redis.NewScript(`
local record = redis.call('GET', KEYS[1])
if record and cjson.decode(record).owner == ARGV[1] then
	return redis.call('DEL', KEYS[1])
end
return 0`)

func (c *client) deleteJSON(ctx context.Context, token string) (bool, error) {
	if !c.lacks(releaseAtOnce) {
		return c.run(ctx, deleteJSON, token)
	}
	value, err := c.redis.Get(ctx, c.key).Bytes()
	if errors.Is(err, redis.Nil) {
		return false, nil
	}
	var r record
	if err != nil || json.Unmarshal(value, &r) != nil || r.Owner != token {
		return false, err
	}
	n, err := c.redis.Del(ctx, c.key).Result()
	return n > 0, err
}
