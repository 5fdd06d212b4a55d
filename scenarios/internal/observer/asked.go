package observer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/scenarios/internal/requests"
	"github.com/picklock-dev/picklock/sim"
)

// A client library sends PING and the like by itself, but a lock can ask for them too. The stack tells which it was. A
// keep-alive has no frame of the lock, and a health check has the stack of the ordinary request that it precedes.

// asking follows which housekeeping commands the lock's code has asked for.
type asking struct {
	ordinary map[string]bool   // the stacks of all other requests
	counts   map[[2]string]int // messages, by client and command
}

func stackKey(e *entry) string { return fmt.Sprint(e.Stack) }

// hides reports whether an entry is the client library's own. That can turn true later in the run.
func (a *asking) hides(e *entry) bool {
	return e.housekeeping && (len(e.Stack) == 0 || a.ordinary[stackKey(e)])
}

// mayBeAsked reports whether a housekeeping command can be one that the lock's code has asked for.
func (o *Observer) mayBeAsked(s server, c *conn, m *sim.Message, args []string) bool {
	origin := m.Origin()
	if _, onRedis := s.(*redisServer); !onRedis || origin == nil || o.world.Now() < 0 || !c.used && setsUp(args) {
		return false
	}
	if origin.Foreign { // a shim gives a library's timer the last stack that it has seen
		call, _ := m.Purpose.(*requests.Call)
		return call != nil && call.IsUnderWay()
	}
	o.noteLibrary(s, origin.Stack)
	return o.siteOf(origin.Stack).own != nil
}

// setsUp reports whether a housekeeping command can prepare a new connection.
func setsUp(args []string) bool {
	if strings.EqualFold(args[0], "CLIENT") && len(args) > 1 {
		return !slices.Contains([]string{"LIST", "KILL", "UNBLOCK", "PAUSE", "UNPAUSE"}, strings.ToUpper(args[1]))
	}
	return !strings.EqualFold(args[0], "PING")
}

// Asked numbers a housekeeping message that has just left among those of its client and command, from 1. It returns 0
// unless the lock's code has asked for it.
func (o *Observer) Asked(m *sim.Message) int {
	if !o.active() || m.Command() == "" {
		return 0
	}
	if c := o.conns[m.Conn()]; c == nil || len(c.pending) == 0 || o.asking.hides(c.pending[len(c.pending)-1]) ||
		!c.pending[len(c.pending)-1].housekeeping {
		return 0
	}
	return o.asking.counts[[2]string{m.Client().Name(), m.Command()}]
}
