package compare

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// What a built-in lock gets where a scenario leaves it open. A user's lock declares both.
const (
	builtInLease  = time.Second
	quorumServers = 3
)

// replicasOption is that of a built-in lock which waits for replicas.
const replicasOption = "replicas"

// lock is the subject of a row.
type lock struct {
	source.NamedLock

	entry   impl.Entry
	servers int
	lease   time.Duration
}

// plan makes the empty table.
func (c *command) plan(cmd *cobra.Command, words []string) (*table, error) {
	locks, err := c.locks(cmd)
	if err != nil {
		return nil, err
	}
	columns, err := readColumns(words)
	if err != nil {
		return nil, err
	}
	t := &table{columns: columns, seeds: c.flags.Seeds}
	for _, l := range locks {
		r := row{lock: l, cells: make([]*cell, len(columns))}
		for i := range columns {
			s, err := l.parse(columns[i].word, columns[i].text)
			if err != nil {
				return nil, err
			}
			columns[i].name, columns[i].about = s.Name, strings.Join(strings.Fields(s.About), " ")
			if r.cells[i], err = c.cellFor(l, s); err != nil {
				return nil, err
			}
		}
		t.rows = append(t.rows, r)
	}
	return t, t.checkColumns(len(words) > 0)
}

// locks lists the rows. By default they are all built-in locks, and again those that can wait for a replica.
func (c *command) locks(cmd *cobra.Command) (all []lock, err error) {
	in, named := c.flags.In, c.flags.Named
	if len(named) == 0 {
		for _, entry := range in.Locks.Catalogue().List() {
			named = append(named, source.NamedLock{Name: entry.Name})
			if slices.ContainsFunc(entry.Knobs, func(k impl.Knob) bool { return k.Name == replicasOption }) {
				named = append(named, source.NamedLock{Name: entry.Name, Options: map[string]string{replicasOption: "1"}})
			}
		}
	}
	for _, name := range named {
		l, err := c.describe(name)
		switch g := l.entry.Guarantees; {
		case err != nil:
			return nil, err
		case g.IsJob() || g.IsLoop():
			cli.WriteLine(cmd.ErrOrStderr(), "note: ", name.Name+" is left out: compare takes locks, not jobs or loops")
		case slices.ContainsFunc(all, func(other lock) bool { return other.String() == l.String() }):
			return nil, cli.Usage("--impl: %s is named twice", l)
		default:
			all = append(all, l)
		}
	}
	if len(all) == 0 {
		return nil, cli.Usage("there is no lock to compare; test a job or a loop with \"picklock run\"")
	}
	return all, nil
}

func (c *command) describe(name source.NamedLock) (l lock, err error) {
	l = lock{NamedLock: name, servers: 1, lease: builtInLease}
	if l.entry, err = c.flags.In.Locks.Lookup(name.Name); err != nil {
		return l, err
	}
	described := c.flags.In.Described()
	if i := slices.IndexFunc(described, func(d campaign.Description) bool { return d.Name == name.Name }); i >= 0 {
		l.servers, l.lease = described[i].Servers, described[i].Lease
		return l, nil
	}
	if l.entry.Servers {
		l.servers = quorumServers
	}
	if replicas := name.Options[replicasOption]; replicas != "" && replicas != "0" {
		l.entry.Guarantees.Replicated = true // the scenarios then have a replica
	}
	return l, nil
}

// parse fits a scenario file to the lock, unless it states the other kind of server.
func (l lock) parse(word string, text []byte) (*scenarios.Scenario, error) {
	bare := impl.Entry{Backend: l.entry.Backend}
	if s, err := scenarios.ParseFor(word, text, bare, 1, l.lease); err == nil && s.Server != l.entry.Backend {
		return s, nil
	}
	s, err := scenarios.ParseFor(word, text, l.entry, l.servers, l.lease)
	if err != nil {
		return nil, err
	}
	return s.WithOptions(l.Name, l.Options), nil
}

// cellFor returns nil if the scenario is for the other kind of server.
func (c *command) cellFor(l lock, s *scenarios.Scenario) (*cell, error) {
	if s.Server != l.entry.Backend {
		return nil, nil
	}
	if s.Cases != "" {
		return nil, fmt.Errorf("%s: each lock would get cases of its own; remove the key \"cases\"", s.Word())
	}
	// With less grace, a client library that waits for its timeout would look like a stuck lock.
	if grace := max(s.Grace, s.RecoveryBound()); !s.BlackBox || grace != s.Grace {
		s.BlackBox, s.Grace = true, grace
		s.Text = s.YAML()
	}
	if err := runner.Check(runner.Setup{Scenario: s, Implementation: l.Name, Locks: c.flags.In.Locks}); err != nil {
		return nil, fmt.Errorf("%s: %w", s.Word(), err)
	}
	return &cell{entrant: campaign.Entrant{Scenario: s, Implementation: l.Name}, lock: l.String()},
		c.flags.In.CheckOptions(l.NamedLock, s)
}

// checkColumns refuses two columns of one name. One that fits no lock is an error if the user has named it, and is
// otherwise left out.
func (t *table) checkColumns(named bool) error {
	for i, c := range slices.Backward(t.columns) {
		if k := slices.IndexFunc(t.columns, func(other column) bool { return other.name == c.name }); k < i {
			return cli.Usage("%s and %s both have the name %s; change the key \"name\" of one", t.columns[k].word, c.word,
				c.name)
		}
		if slices.ContainsFunc(t.rows, func(r row) bool { return r.cells[i] != nil }) {
			continue
		} else if named {
			return cli.Usage("%s is for a server that none of the locks uses; leave it out, or name other locks", c.word)
		}
		t.columns = slices.Delete(t.columns, i, i+1)
		for k := range t.rows {
			t.rows[k].cells = slices.Delete(t.rows[k].cells, i, i+1)
		}
	}
	return nil
}
