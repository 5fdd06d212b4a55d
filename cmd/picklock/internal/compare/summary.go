package compare

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios"
)

// summary says which faults no lock survives, and which locks survive the most. The two kinds of server have different
// columns, so each has its own ranking.
func (t *table) summary() (sentences []string) {
	if fatal := t.fatalFaults(); len(t.rows) > 1 && fatal != nil {
		sentences = append(sentences, "No lock here survives "+quantity.Choice(fatal)+".")
	}
	for _, server := range [][2]string{{scenarios.RedisMachine, "Redis"}, {scenarios.ZooKeeperMachine, "ZooKeeper"}} {
		rows := slices.DeleteFunc(slices.Clone(t.rows), func(r row) bool { return r.lock.entry.Backend != server[0] })
		best, most := leaders(rows)
		if len(rows) < 2 || most == 0 {
			continue
		}
		verb := "survive"
		if len(best) == 1 {
			verb += "s"
		}
		sentences = append(sentences, fmt.Sprintf("On %s, %s %s the most: %d of %s.", server[1], quantity.List(best), verb,
			most, quantity.Plural(len(rows[0].applicable()), "column")))
	}
	return sentences
}

// fatalFaults are those that broke every lock to which they apply.
func (t *table) fatalFaults() (names []string) {
	for i, c := range t.columns {
		if !slices.ContainsFunc(t.rows, func(r row) bool { return r.cells[i] != nil && !r.cells[i].broken() }) {
			names = append(names, c.name)
		}
	}
	return names
}

func leaders(rows []row) (names []string, most int) {
	for _, r := range rows {
		survived := len(slices.DeleteFunc(r.applicable(), func(c *cell) bool { return !c.survived() }))
		if survived > most {
			names, most = nil, survived
		}
		if survived == most {
			names = append(names, visible.Line(r.lock.String()))
		}
	}
	return names, most
}
