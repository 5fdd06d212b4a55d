package locker

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// closeGrace is how long Close waits for the server to confirm releases.
const closeGrace = 2 * time.Second

// Close ends all waits and the contexts of all holds. It frees no lock under a holder that may still be working: it
// waits until each hold is released or past the deadline that it has now. A Do that runs for longer is still renewed,
// and the backend is closed after its release.
func (l *Locker) Close() error {
	l.mutex.Lock()
	again, grants := l.closing, slices.Collect(maps.Keys(l.grants)) // order-free: all are treated alike
	l.closing = true
	l.mutex.Unlock()
	if again {
		<-l.closed
		return l.closeErr
	}
	defer close(l.closed)
	l.beginClose()
	limits := make([]time.Time, len(grants))
	for i, g := range grants {
		limits[i] = g.interrupt()
	}
	for i, g := range grants {
		g.awaitVacated(limits[i])
	}
	// A grant that is not renewed is valid until its deadline, which a Do may have moved before it returned.
	working := slices.DeleteFunc(grants, func(g *Grant) bool { return !g.occupied() })
	if !l.runtime.drain(closeGrace) {
		l.closeErr = fmt.Errorf("%s: close: the server has not confirmed every release; those locks will expire", l.prefix)
	}
	if len(working) > 0 {
		l.runtime.Warn("Locker closed while work is running; its locks stay held", "locks", len(working))
		l.runtime.Go(func() { l.shutDownAfter(working) })
	} else if err := l.shutDown(); err != nil {
		l.closeErr = fmt.Errorf("%s: close: %w", l.prefix, err)
	}
	return l.closeErr
}

func (l *Locker) shutDownAfter(working []*Grant) {
	for _, g := range working {
		<-g.live.Done()
		g.awaitVacated(g.Deadline())
	}
	l.runtime.drain(closeGrace)
	if err := l.shutDown(); err != nil {
		l.runtime.Warn("closing the Locker's connections failed", "error", err)
	}
}

func (l *Locker) shutDown() error {
	l.runtime.stop()
	return l.backend.Close()
}

// occupied reports whether a hold still relies on the grant.
func (g *Grant) occupied() bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return g.release == nil && g.checkLocked() == nil && g.runtime.Context.Err() == nil
}
