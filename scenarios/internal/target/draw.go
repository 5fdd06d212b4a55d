package target

import (
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/faults"
)

// Table is the part of the fault-by-role table that applies to one scenario.
type Table struct {
	Roles   []faults.Call
	Servers []string
	Lease   time.Duration

	ZooKeeper, Replicas, Production bool
}

// client sends the requests that are targeted.
const client = "c1"

// longestLease keeps the table's durations within the bounds of the fault grammar.
const longestLease = 8 * time.Hour

// Cells is the number of consecutive seeds that cover the table once.
func (t Table) Cells() int { return len(t.rows()) * len(t.Roles) }

func (t Table) rows() []row {
	return slices.DeleteFunc(slices.Clone(table), func(r row) bool {
		return r.traits&redis != 0 && t.ZooKeeper || r.traits&zooKeeper != 0 && !t.ZooKeeper ||
			r.traits&replicas != 0 && !t.Replicas || r.traits&retried == 0 && t.Production
	})
}

// Draw returns the faults of a seed. After the first pass through the table, every other seed adds a second cell at
// random: recovery code runs only after a first fault, and needs another one to fail.
func (t Table) Draw(seed uint64, stream faults.Stream) faults.Plan {
	if len(t.Roles) == 0 {
		return nil
	}
	d, rows, cells := drawing{t, stream}, t.rows(), uint64(t.Cells())
	pass, cell := (seed-1)/cells, (seed-1)%cells
	if cells%2 == 0 {
		cell = (cell + pass) % cells // strategies rotate by seed too, and each cell must meet them all
	}
	role := t.Roles[int(cell)%len(t.Roles)]
	plan := d.inject(rows[int(cell)/len(t.Roles)], d.triggers(role))
	if role == faults.CleanUp {
		plan = append(plan, d.inject(pick(stream, provocations), faults.When{request(faults.Acquire, faults.Winning, 1)})...)
	}
	if pass > 0 && d.even() {
		second := pick(stream, []faults.Call{role, faults.Acquire, faults.OuterRelease})
		plan = append(plan, d.inject(pick(stream, rows), d.triggers(second))...)
	}
	return plan
}

type drawing struct {
	Table

	stream faults.Stream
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
		return faults.When{request(role, 1, d.stream.Between(1, 4*int64(len(d.Servers))))}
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
	templates, err := faults.ParseTemplates(r.fault+" at 1s", min(max(d.Lease, time.Millisecond), longestLease))
	if err != nil {
		panic(fmt.Sprintf("row %q of the fault table: %v", r.fault, err)) // the tests draw every row
	}
	moment := faults.BeforeRequest
	if r.moment == after || r.moment == either && d.even() {
		moment = faults.AfterExecution
	}
	for i := range when {
		when[i].Moment = moment
	}
	fault, _ := templates[0].Draw(d.stream)
	fault.When = when
	return d.spread(fault)
}

// spread applies a fault that names "server" to some of the servers: one, a minority, a majority or all.
func (d drawing) spread(fault faults.Fault) faults.Plan {
	// Which machine gets the request is not known in an ensemble, or for the winning one among several servers.
	unknown := d.ZooKeeper && d.Replicas || len(d.Servers) > 1 && fault.When[0].Request == faults.Winning
	if unknown && (fault.Kind.StrikesRequest() || fault.Kind.StrikesReply()) {
		if fault.Kind != faults.FailScript && (d.ZooKeeper || d.even()) {
			fault.Link.To, fault.When = "", fault.When[:1]
			return faults.Plan{fault}
		}
		fault.When[0].Request = 1
	}
	if !slices.Contains(fault.Mentions(), "server") {
		return faults.Plan{fault}
	}
	var plan faults.Plan
	n := int64(len(d.Servers))
	first := d.stream.Between(0, n-1)
	for i := range d.stream.Between(1, n) {
		plan = append(plan, faults.Fixed(fault).ForServers([]string{d.Servers[(first+i)%n]})[0].Low())
	}
	return plan
}
