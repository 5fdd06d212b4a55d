//go:build linux

package realservers

import (
	"errors"
	"io"
	"log"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock/internal/dev/realserver"
)

type server struct {
	*realserver.Server

	// mark writes a marker, and reports whether there was none. That tells whether the server has lost its data.
	mark func() bool
}

func (t *trial) newServer() server {
	if !t.row.ZooKeeper {
		r := t.network.Redis()
		return server{r.Server, func() bool { return r.Do("SETNX", "marker", 1) == int64(1) }}
	}
	z := t.network.ZooKeeper(2 * time.Second)
	return server{z.Server, func() bool {
		conn, _, err := zk.Connect([]string{z.Direct}, time.Minute, zk.WithLogger(log.New(io.Discard, "", 0)))
		check(t.T, err)
		defer conn.Close()
		_, err = conn.Create("/marker", nil, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
		if !errors.Is(err, zk.ErrNodeExists) {
			check(t.T, err)
		}
		return err == nil
	}}
}
