package backend

import (
	"context"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
)

// addresses resolves the servers' host names. One name can stand for all servers, and a dial of that name would always
// reach the first one that accepts TCP, even if it is frozen or has no quorum.
type addresses struct {
	runtime *locker.Runtime
	lookup  func(ctx context.Context, host string) ([]string, error)
	hosts   []*host
}

type host struct {
	name, port string
	ips        atomic.Pointer[[]string] // of the latest successful lookup; at first the name itself
	resolving  atomic.Bool
}

const lookupTimeout = 10 * time.Second

func (a *addresses) add(server string) {
	h := new(host)
	h.name, h.port, _ = net.SplitHostPort(server)
	h.ips.Store(&[]string{h.name})
	a.hosts = append(a.hosts, h)
}

// refresh looks up all names, and waits at most limit for the results. Later ones count too.
func (a *addresses) refresh(limit time.Duration) {
	r, started, done := a.runtime, 0, make(chan struct{}, len(a.hosts))
	for _, h := range a.hosts {
		if net.ParseIP(h.name) == nil && !h.resolving.Load() {
			h.resolving.Store(true)
			started++
			r.Go(func() {
				a.resolve(h)
				done <- struct{}{}
			})
		}
	}
	end := r.Clock.Now().Add(limit)
	for started > 0 && limit > 0 && r.Await(r.Context, done, r.Clock.Until(end)) {
		started--
	}
}

func (a *addresses) resolve(h *host) {
	defer h.resolving.Store(false)
	ctx, cancel := impl.WithTimeout(a.runtime.Context, a.runtime.Clock, lookupTimeout)
	defer cancel()
	if ips, err := a.lookup(ctx, h.name); err == nil && len(ips) > 0 {
		h.ips.Store(&ips)
	}
}

// inTurn returns the known addresses: first the new ones, and then the others in their previous order. Hosts alternate,
// because the addresses of one may all lead to the same machine.
func (a *addresses) inTurn(previous []string) (all []string) {
	for i, more := 0, true; more; i++ {
		more = false
		for _, h := range a.hosts {
			if ips := *h.ips.Load(); i < len(ips) {
				all, more = append(all, net.JoinHostPort(ips[i], h.port)), true
			}
		}
	}
	slices.SortStableFunc(all, func(x, y string) int { return slices.Index(previous, x) - slices.Index(previous, y) })
	return slices.Compact(all)
}
