package forms

import (
	"context"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/redis/go-redis/v9"
)

// newReplicated makes a lock that survives when a replica takes the place of the server: whoever wins it waits until
// the replica has heard of that.
func newReplicated(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	c := newClient(m, lacks)
	return c.mutex(c.setReplicated, c.deleteString)
}

// newReplicatedRedlock makes such a lock on several servers, each with a replica.
func newReplicatedRedlock(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	return redlockOf(m, lacks, (*client).setReplicated)
}

// setReplicated takes the lock back if the replica does not answer in time.
func (c *client) setReplicated(ctx context.Context, token string) (bool, error) {
	if c.lacks(replicaHeard) {
		return c.setString(ctx, token)
	}
	const patience = 100 * time.Millisecond
	var won *redis.BoolCmd
	var heard *redis.Cmd
	_, err := c.redis.Pipelined(ctx, func(p redis.Pipeliner) error { // WAIT is about what its own connection wrote
		won = p.SetNX(ctx, c.key, token, c.lease)
		heard = p.Do(ctx, "WAIT", 1, patience.Milliseconds())
		return nil
	})
	if err != nil || !won.Val() {
		return false, err
	}
	if replicas, err := heard.Int(); err != nil || replicas > 0 {
		return err == nil, err
	}
	c.undo(token, c.deleteString)
	return false, nil
}
