package zklock

import (
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// environmentDialer opens the connections of the catalogue's Locker.
//
// The client library shuffles its servers with a generator of the process. To make a run repeatable, the n-th address
// that it dials stands for the n-th server of the environment.
type environmentDialer struct {
	env impl.Environment

	mutex  sync.Mutex // never held across a wait
	dialed []string
}

func (d *environmentDialer) dial(network, address string, timeout time.Duration) (net.Conn, error) {
	if err := d.env.Context.Err(); err != nil {
		return nil, errors.Join(net.ErrClosed, err)
	}
	ctx, cancel := impl.WithTimeout(d.env.Context, d.env.Clock, timeout)
	defer cancel()
	return d.env.Dial(ctx, network, d.server(address))
}

func (d *environmentDialer) server(address string) string {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if !slices.Contains(d.dialed, address) {
		d.dialed = append(d.dialed, address)
	}
	return d.env.Servers[slices.Index(d.dialed, address)]
}
