package plan

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// targets is the part of the fault-by-role table that applies to one scenario. Consecutive seeds take its cells in
// turn, so a known number of seeds injects every kind of fault into requests of every role.
type targets struct {
	roles      []faults.Call
	servers    []string
	lease      time.Duration
	topology   faults.Topology
	production bool
}

// client sends the requests that are targeted.
const client = "c1"

// longestLease keeps the table's durations within the bounds of the fault grammar.
const longestLease = quantity.LongestLease

// kinds has the kind of fault of each row of the table.
var kinds = sync.OnceValue(func() map[row]faults.Kind {
	all := map[row]faults.Kind{}
	for _, r := range table {
		all[r] = r.template(time.Second).Low().Kind
	}
	return all
})

func (r row) template(lease time.Duration) faults.Template {
	templates, err := faults.ParseTemplates(r.fault+" at 1s", min(max(lease, time.Millisecond), longestLease))
	if err != nil {
		panic(fmt.Sprintf("row %q of the fault table: %v", r.fault, err)) // the tests draw every row
	}
	return templates[0]
}

func (t targets) rows() []row {
	return slices.DeleteFunc(slices.Clone(table), func(r row) bool {
		kind := kinds()[r]
		return kind.Needs()&^t.topology != 0 || !kind.Realistic(t.topology) || t.production && r.reaction != retried
	})
}

// draw returns the faults of a seed. After the first pass through the table, every other seed adds a second cell at
// random: recovery code runs only after a first fault, and needs another one to fail.
func (t targets) draw(seed uint64, stream faults.Stream) faults.Plan {
	if len(t.roles) == 0 {
		return nil
	}
	d, rows := drawing{t, stream}, t.rows()
	cells := uint64(len(rows) * len(t.roles))
	pass, cell := (seed-1)/cells, (seed-1)%cells
	if cells%2 == 0 {
		cell = (cell + pass) % cells // strategies rotate by seed too, and each cell must meet them all
	}
	role := t.roles[int(cell)%len(t.roles)]
	plan := d.cell(rows[int(cell)/len(t.roles)], role)
	if pass > 0 && d.even() {
		second := pick(stream, []faults.Call{role, faults.Acquire, faults.OuterRelease})
		plan = append(plan, d.inject(pick(stream, rows), d.triggers(second))...)
	}
	return plan
}

type drawing struct {
	targets

	stream faults.Stream
}

// cell draws the fault of a row for a request of a role, and what it takes for a cleanup to be sent.
func (d drawing) cell(r row, role faults.Call) faults.Plan {
	plan := d.inject(r, d.triggers(role))
	if role == faults.CleanUp {
		winning := faults.When{request(faults.Acquire, faults.Winning, 1)}
		plan = append(plan, d.inject(pick(d.stream, provocations), winning)...)
	}
	return plan
}

func (d drawing) even() bool { return d.stream.Between(0, 1) == 0 }

func pick[T any](stream faults.Stream, from []T) T {
	return from[stream.Between(0, int64(len(from)-1))]
}

func request(call faults.Call, place, nth int64) faults.Trigger {
	return faults.Trigger{Node: client, Call: call, Request: place, Nth: nth}
}

// triggers picks a request of a role. The number of requests in a call depends on the lock, so a later request comes
// with an alternative that every lock has. The first call of a role often only learns that its script is not loaded.
func (d drawing) triggers(role faults.Call) faults.When {
	nth := d.stream.Between(1, 2)
	switch {
	case role == faults.Renewal:
		return faults.When{request(role, 1, d.stream.Between(1, 4*int64(len(d.servers))))}
	case role == faults.CleanUp: // in the background, or before the failed acquire returns
		return faults.When{request(role, 1, nth), request(faults.Acquire, d.stream.Between(2, 4), 1)}
	case role == faults.Acquire && d.stream.Between(1, 3) > 1:
		return faults.When{request(role, faults.Winning, nth)}
	case role == faults.Acquire:
		return faults.When{request(role, d.stream.Between(1, 5), nth), request(role, 1, nth+2)}
	}
	return faults.When{request(role, pick(d.stream, []int64{1, 2, 2, 3}), nth), request(role, 1, nth+1)}
}

// inject draws the fault of a row for a request.
func (d drawing) inject(r row, when faults.When) faults.Plan {
	moment := faults.BeforeRequest
	if r.moment == after || r.moment == either && d.even() {
		moment = faults.AfterExecution
	}
	for i := range when {
		when[i].Moment = moment
	}
	fault, _ := r.template(d.lease).Draw(d.stream)
	fault.When = when
	return d.spread(fault)
}

// spread applies a fault that names "server" to some of the servers: one, a minority, a majority or all.
func (d drawing) spread(fault faults.Fault) faults.Plan {
	// Which machine gets the request is not known in an ensemble, or for the winning one among several servers.
	zooKeeper, replicas := d.topology&faults.WithZooKeeper != 0, d.topology&faults.WithReplicas != 0
	unknown := zooKeeper && replicas || len(d.servers) > 1 && fault.When[0].Request == faults.Winning
	if unknown && (fault.Kind.StrikesRequest() || fault.Kind.StrikesReply()) {
		if fault.Kind != faults.FailScript && (zooKeeper || d.even()) {
			fault.Link.To, fault.When = "", fault.When[:1]
			return faults.Plan{fault}
		}
		fault.When[0].Request = 1
	}
	if !slices.Contains(fault.Mentions(), "server") {
		return faults.Plan{fault}
	}
	var plan faults.Plan
	n := int64(len(d.servers))
	first := d.stream.Between(0, n-1)
	for i := range d.stream.Between(1, n) {
		plan = append(plan, faults.Fixed(fault).ForServers([]string{d.servers[(first+i)%n]})[0].Low())
	}
	return plan
}
