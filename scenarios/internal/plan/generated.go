package plan

import (
	"slices"

	"github.com/picklock-dev/picklock/scenarios"
)

// generate makes a case of random programs, conditions and faults.
func (d *draft) generate() error {
	d.About = "Random programs."
	d.Programs, d.Clients = map[string]scenarios.Program{}, int(d.stream.Between(2, 4))+max(d.lock.Permits-1, 0)
	threads := make([]string, d.Clients)
	for i := range threads {
		threads[i] = scenarios.Client(i + 1)
	}
	clients := slices.Clone(threads[:min(d.Clients, 3)])
	if d.stream.Chance(1, 4) {
		threads = append(threads, pick(d.stream, clients)+"/2")
	}
	for i, p := range scenarios.RandomPrograms(d.stream, len(threads), d.lock.Guarantees, d.lock.lease) {
		d.Programs[threads[i]] = p
	}
	table, rows := targets{topology: d.Topology()}.rows(), make([]row, pick(d.stream, []int{0, 1, 1, 2, 2, 3}))
	for i := range rows {
		rows[i] = pick(d.stream, table)
	}
	c := combination{workload: d.Scenario}
	if len(rows) > 0 {
		c.fault = rows[0]
	}
	for _, next := range shuffled(d.stream, d.lock.conditions()) {
		if c.admits(next) && d.stream.Chance(1, 4) {
			c = c.with(next)
		}
	}
	// Faults of one client meet its recovery code, so the first is preferred.
	clients = append(clients, client, client)
	return d.complete(d.Programs, d.Clients, c.conditions, rows, func() string { return pick(d.stream, clients) })
}
