package plan

// moment is when a fault is injected, relative to its request.
type moment int

const (
	either moment = iota // drawn by the seed
	before               // as the request leaves the client
	after                // once the server has executed it
)

// reaction is what go-redis does about a fault. Only rows that it retries are used with a production client.
type reaction bool

const retried, other reaction = true, false

// row is a fault without its trigger. c1 stands for the client whose request is targeted.
type row struct {
	fault    string
	moment   moment
	reaction reaction
}

// table has the rows of the fault-by-role table, the most productive first, for runs with few seeds. Seeds take its
// cells by number, so a new row changes the faults of existing seeds.
var table = []row{
	{"lose reply of c1>server", before, retried},
	{"delay request of c1>server by 1..1.6 leases", before, other},
	{"delay reply of c1>server by 0.3..1.3 leases", before, other},
	{"lose request of c1>server", before, retried},
	{"cut c1-server for 1.1..2 leases silent", either, retried},
	{"pause c1 for 1.05..1.6 leases", before, other},
	{"crash c1 silent", after, other},
	{"cancel call of c1", after, other},
	{"expire session of c1", before, other},
	{"lose reply of c1>server silent", before, retried},
	{"cut c1-server for 0.05..0.5 leases reset", either, retried},
	{"delay request of c1>server by 0.02..0.6 leases", before, other},
	{"pause c1 for 0.5..1.6 leases", after, other},
	{"delay reply of c1>server by 20ms..1.9s", before, other},
	{"restart c1 as same", either, other},
	{"cut c1-server for 1.1..2 leases reset", either, other},
	{"cancel call of c1 as timeout", before, other},
	{"expire session of c1", after, other},
	{"fail script of c1>server at write #1", before, other},
	{"lose request of c1>server silent", before, retried},
	{"delay request of c1>server by 5.01s..6s", before, retried}, // overtaken by its own retry
	{"down server for 0.02..1.2 leases", either, retried},
	{"fail over server", after, other},
	{"clock c1 step -3..-0.5 leases", either, other},
	{"clock c1 step +0.5..+3 leases", either, other},
	{"cut server>c1 for 0.3..1.6 leases silent", before, retried},
	{"slow c1-server by 0.02..0.3 leases for 1.5 leases", before, other},
	{"pause server for 0.2..1.3 leases", before, other},
	{"starve timers of c1 for 0.3..1.5 leases", either, other},
	{"reorder timers of c1 for 0.3..1.2 leases", either, other},
	{"restart c1 as new", either, other},
	{"clock server step +0.3..+1.5 leases", either, other},
	{"evict * on server", either, other},
	{"loading server for 0.05..1.2 leases", before, retried},
	{"oom server for 0.05..1.2 leases", before, other},
	{"busy server for 0.05..1.2 leases", before, other},
	{"clock c1 offset -3..+3 leases", before, other},
	{"clock c1 drift -5000ppm..+5000ppm", before, other},
	{"clock c1 jitter 0.001 leases", before, other},
	{"lose event of next>server", before, other},
	{"delay event of next>server by 0.1..1.2 leases", before, other},
	{"repeat event of next>server after 0.05..0.6 leases", before, other},
}

// provocations make an acquire fail after it took effect, so that there is something to clean up.
var provocations = []row{
	{"lose reply of c1>server", before, other},
	{"cancel call of c1", after, other},
	{"delay reply of c1>server by 1..1.2 leases", before, other},
}
