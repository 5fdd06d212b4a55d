package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// memberLoop elects a leader on ZooKeeper. Each machine also has a node that only shows its presence.
var memberLoop = &design{name: "loop-member", quiet: true, function: func(bug, name string) (impl.Entry, error) {
	return picklock.Leader{
		ZooKeeper: true, Lease: time.Second, Within: 5 * time.Second,
		New: func(m *picklock.Machine) (func(context.Context) error, error) {
			c := &groupMember{m: m, conn: m.ZooKeeper(), name: rand.Text(), bug: bug}
			return c.run, nil
		},
	}.Entry(name)
}}

type groupMember struct {
	m         *picklock.Machine
	conn      *zk.Conn
	name, bug string
}

const memberTick = 300 * time.Millisecond

func (c *groupMember) run(ctx context.Context) error {
	defer c.conn.Close()
	_, _ = c.conn.Create("/member-"+c.name, nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	for leads := false; ctx.Err() == nil; time.Sleep(memberTick) {
		if leads = leads && c.bug == "asks once" || c.claim(); leads {
			_ = c.m.Duty(ctx)
		}
	}
	return nil
}

func (c *groupMember) claim() bool {
	owner, _, err := c.conn.Get("/leader")
	if errors.Is(err, zk.ErrNoNode) {
		_, err = c.conn.Create("/leader", []byte(c.name), zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
		return err == nil
	}
	return string(owner) == c.name
}
