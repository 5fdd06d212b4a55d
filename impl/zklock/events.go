package zklock

import (
	"container/list"
	"sync"
	"sync/atomic"

	"github.com/go-zookeeper/zk"
)

// dispatcher passes the session events of a connection to the active contenders. It has a goroutine only while there
// are any, so an idle lock needs no Close.
type dispatcher struct {
	source <-chan zk.Event
	start  func(func())
	closed atomic.Bool // the connection was closed

	mutex      sync.Mutex // never held across a wait
	contenders list.List
	stop       chan struct{}
}

// subscribe calls changed for each session event, until the returned function is first called. wake is true if the
// connection has a session again, or was closed.
func (d *dispatcher) subscribe(changed func(wake bool)) (unsubscribe func()) {
	d.mutex.Lock()
	entry := d.contenders.PushBack(changed)
	first := d.contenders.Len() == 1
	if first {
		d.discardBacklog()
		d.stop = make(chan struct{})
	}
	stop := d.stop
	d.mutex.Unlock()
	if first {
		d.start(func() { d.run(stop) })
	}
	return sync.OnceFunc(func() {
		d.mutex.Lock()
		defer d.mutex.Unlock()
		if d.contenders.Remove(entry); d.contenders.Len() == 0 {
			close(stop)
		}
	})
}

// discardBacklog drops the events that arrived while no contender was active.
func (d *dispatcher) discardBacklog() {
	for !d.closed.Load() {
		select {
		case _, open := <-d.source:
			if !open {
				d.closed.Store(true)
			}
		default:
			return
		}
	}
}

func (d *dispatcher) run(stop <-chan struct{}) {
	for {
		// ranked: an event that is read after stop still reaches the current contenders
		select {
		case <-stop:
			return
		case event, open := <-d.source:
			if !open {
				d.closed.Store(true)
				d.notify(true)
				return
			}
			if event.Type == zk.EventSession {
				d.notify(event.State == zk.StateHasSession)
			}
		}
	}
}

func (d *dispatcher) notify(wake bool) {
	d.mutex.Lock()
	contenders := make([]func(bool), 0, d.contenders.Len())
	for entry := d.contenders.Front(); entry != nil; entry = entry.Next() {
		contenders = append(contenders, entry.Value.(func(bool)))
	}
	d.mutex.Unlock()
	for _, changed := range contenders {
		changed(wake)
	}
}
