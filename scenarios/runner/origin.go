package runner

import (
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim/redis"
)

// origin is a request that has fixed an expiry before the lock key got it: it read the server's clock, or set the TTL
// of another key. The lease then dates from that request.
type origin struct {
	expiry int64
	sent   time.Time
	// attempt is the place of the call's next request to a lock key. Only that one may use the origin: a lock that
	// waits with an old expiry shortens its lease by its own fault.
	attempt int64
}

// origins has the latest origin of each call on each server.
type origins map[callOnServer]origin

type callOnServer struct {
	call   *requests.Call
	server int
}

func (w writeWatcher) noteOrigin(machine *redis.Machine, server int, e redis.Executed) {
	request, f := w.run.recorder.log.Arrived(e.Conn), &w.run.footprint
	if request.Place == 0 || !f.known() || len(e.Args) == 0 || e.ErrorCode() != "" {
		return
	}
	at, keys := callOnServer{request.Call, server}, e.Keys()
	switch o, noted := w.origins[at]; {
	case slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(f.keys, key) }):
		if noted && o.attempt == 0 {
			o.attempt = request.Place
			w.origins[at] = o
		}
	case strings.EqualFold(e.Args[0], "TIME"):
		expiry := machine.Node().SteadyWall().Add(w.run.scenario.LeaseOf(request.Client))
		w.origins[at] = origin{expiry: expiry.UnixMilli(), sent: request.Sent}
	case len(keys) > 0 && e.Changed():
		if expiry, _ := machine.Expiry(keys[0]); expiry != 0 && expiry != w.expiries[serverKey{server, keys[0]}] {
			w.origins[at] = origin{expiry: expiry, sent: request.Sent}
		}
	}
}

// of is when the request was sent that fixed the expiry which a request has given to a lock key.
func (all origins) of(request requests.Request, server int, expiry int64) time.Time {
	if o := all[callOnServer{request.Call, server}]; o.expiry == expiry && o.attempt == request.Place {
		return o.sent
	}
	return request.Sent
}
