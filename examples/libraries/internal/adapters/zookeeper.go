package adapters

import (
	"context"
	"io"
	"log"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
)

func zkDialer(m Machine) zk.Dialer {
	return func(network, address string, timeout time.Duration) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		return m.Dial(ctx, network, address)
	}
}

func zkConnect(m Machine, listener zk.EventCallback) (*zk.Conn, error) {
	conn, _, err := zk.Connect(m.Servers(), m.Lease(), zk.WithDialer(zkDialer(m)), zk.WithEventCallback(listener),
		zk.WithLogger(log.New(io.Discard, "", 0)))
	if err == nil {
		m.Cleanup(conn.Close)
	}
	return conn, err
}

// zkPlain keeps one Lock, as a program keeps a sync.Mutex.
func zkPlain(m Machine) (Acquire, error) {
	conn, err := zkConnect(m, nil)
	if err != nil {
		return nil, err
	}
	lock := zk.NewLock(conn, m.Key(), zk.WorldACL(zk.PermAll))
	return func(context.Context) (Hold, error) {
		return Hold{Release: func(context.Context) error { return lock.Unlock() }}, lock.Lock()
	}, nil
}

// zkListening makes a Lock for each critical section, and stops the work when the connection is lost.
func zkListening(m Machine) (Acquire, error) {
	var stopWork atomic.Pointer[context.CancelFunc]
	conn, err := zkConnect(m, func(e zk.Event) {
		if stop := stopWork.Load(); stop != nil && e.Type == zk.EventSession && e.State != zk.StateHasSession {
			(*stop)()
		}
	})
	if err != nil {
		return nil, err
	}
	return func(context.Context) (Hold, error) {
		lock := zk.NewLock(conn, m.Key(), zk.WorldACL(zk.PermAll))
		if err := lock.Lock(); err != nil {
			return Hold{}, err
		}
		held, stop := context.WithCancel(context.Background())
		stopWork.Store(&stop)
		if conn.State() != zk.StateHasSession { // it may have changed since the last reply
			stop()
		}
		return Hold{Lost: held.Done(), Release: func(context.Context) error { return lock.Unlock() }}, nil
	}, nil
}
