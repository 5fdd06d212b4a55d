// Package target injects every kind of fault into requests of every role. Consecutive seeds take the cells of the
// fault-by-role table in turn, so a known number of seeds covers all of it.
package target

import "github.com/picklock-dev/picklock/faults"

// Roles are the columns of the table.
func Roles() []faults.Call {
	return []faults.Call{
		faults.Acquire, faults.Reentry, faults.InnerRelease, faults.OuterRelease, faults.Renewal, faults.CleanUp,
	}
}

// moment is when a fault is injected, relative to its request.
type moment int

const (
	either moment = iota // drawn by the seed
	before               // as the request leaves the client
	after                // once the server has executed it
)

// trait says where a row applies.
type trait int

const (
	retried   trait = 1 << iota // go-redis reacts with a retry; only such rows are used with a production client
	redis                       // needs Redis
	zooKeeper                   // needs ZooKeeper
	replicas                    // needs replicas
)

// row is a fault without its trigger. c1 stands for the client whose request is targeted.
type row struct {
	fault  string
	moment moment
	traits trait
}

// table has the most productive rows first, for runs with few seeds.
var table = []row{
	{"lose reply of c1>server", before, retried},
	{"delay request of c1>server by 1..1.6 leases", before, 0},
	{"delay reply of c1>server by 0.3..1.3 leases", before, 0},
	{"lose request of c1>server", before, retried},
	{"cut c1-server for 1.1..2 leases silent", either, retried},
	{"pause c1 for 1.05..1.6 leases", before, 0},
	{"crash c1 silent", after, 0},
	{"cancel call of c1", after, 0},
	{"expire session of c1", before, zooKeeper},
	{"lose reply of c1>server silent", before, retried},
	{"cut c1-server for 0.05..0.5 leases reset", either, retried},
	{"delay request of c1>server by 0.02..0.6 leases", before, 0},
	{"pause c1 for 0.5..1.6 leases", after, 0},
	{"delay reply of c1>server by 20ms..1.9s", before, 0},
	{"restart c1 as same", either, 0},
	{"cut c1-server for 1.1..2 leases reset", either, 0},
	{"cancel call of c1 as timeout", before, 0},
	{"expire session of c1", after, zooKeeper},
	{"fail script of c1>server at write #1", before, redis},
	{"lose request of c1>server silent", before, retried},
	{"delay request of c1>server by 5.01s..6s", before, retried}, // overtaken by its own retry
	{"down server for 0.02..1.2 leases", either, retried},
	{"fail over server", after, replicas},
	{"clock c1 step -3..-0.5 leases", either, 0},
	{"clock c1 step +0.5..+3 leases", either, 0},
	{"cut server>c1 for 0.3..1.6 leases silent", before, retried},
	{"slow c1-server by 0.02..0.3 leases for 1.5 leases", before, 0},
	{"pause server for 0.2..1.3 leases", before, 0},
	{"starve timers of c1 for 0.3..1.5 leases", either, 0},
	{"reorder timers of c1 for 0.3..1.2 leases", either, 0},
	{"restart c1 as new", either, 0},
	{"clock server step +0.3..+1.5 leases", either, 0},
	{"evict * on server", either, redis},
	{"loading server for 0.05..1.2 leases", before, redis | retried},
	{"oom server for 0.05..1.2 leases", before, redis},
	{"busy server for 0.05..1.2 leases", before, redis},
	{"clock c1 offset -3..+3 leases", before, 0},
	{"clock c1 drift -5000ppm..+5000ppm", before, 0},
	{"clock c1 jitter 0.001 leases", before, 0},
	{"lose event of next>server", before, redis},
	{"delay event of next>server by 0.1..1.2 leases", before, 0},
	{"repeat event of next>server after 0.05..0.6 leases", before, 0},
}

// provocations make an acquire fail after it took effect, so that there is something to clean up.
var provocations = []row{
	{"lose reply of c1>server", before, 0},
	{"cancel call of c1", after, 0},
	{"delay reply of c1>server by 1..1.2 leases", before, 0},
}
