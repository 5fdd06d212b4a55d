package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/guest"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

// plan makes the empty table.
func (c *command) plan(cmd *cobra.Command, words []string) (*table, error) {
	locks, err := c.locks(cmd)
	if err != nil {
		return nil, err
	}
	files, err := cases.Read(words)
	if err != nil {
		return nil, err
	}
	t := &table{seeds: c.flags.Seeds, runs: &campaign.Comparison{Locks: c.flags.In.Locks, Workers: c.flags.Workers}}
	for _, file := range files {
		t.columns = append(t.columns, column{Column: file})
	}
	if err := c.checkOptions(locks); err != nil {
		return nil, err
	}
	if err := c.probe(cmd, t, locks); err != nil {
		return nil, err
	}
	t.preemptingCommand = c.preemptingCommand(locks)
	maker := &cases.Maker{}
	for _, l := range locks {
		r := row{lock: l, cells: make([]*cell, len(files))}
		for i := range t.columns {
			r.cells[i], err = t.cellFor(l, &t.columns[i], maker)
			if err != nil {
				return nil, err
			}
		}
		t.rows = append(t.rows, r)
	}
	for _, cell := range t.applicable() {
		if c.lease != 0 && cell.lease != c.lease {
			return nil, cli.Usage("--lease: the file of %s states another lease; remove it there", cell.fault)
		}
	}
	return t, t.checkColumns(len(words) > 0)
}

// preemptingCommand leaves out Node, whose code runs on one thread. The plain build of a Go lock cannot preempt it.
func (c *command) preemptingCommand(locks []lock) string {
	in := c.flags.In.Pkg
	if in == nil || locks[0].family != usersLocks || guest.HasOneThread(in.Name) {
		return ""
	}
	return visible.Shell(append([]string{cli.ProgramName(), "run", "--in", in.Name}, in.Flags...)...)
}

func (c *command) checkOptions(locks []lock) error {
	for _, l := range locks {
		s, err := l.parse("", []byte(loneAcquire))
		if err != nil {
			return err
		}
		if err := c.flags.In.CheckOptions(l.NamedLock, s); err != nil {
			return err
		}
	}
	return nil
}

// cellFor returns nil if the column does not apply to the lock. It gives the column the name that its file has.
func (t *table) cellFor(l lock, col *column, maker *cases.Maker) (*cell, error) {
	s, err := l.parse(col.Word, col.Text)
	if err != nil {
		return nil, err
	}
	col.name, col.about = s.Name, strings.Join(strings.Fields(s.About), " ")
	col.fitsAServer = col.fitsAServer || s.Server == l.entry.Backend
	if s.Server != l.entry.Backend || !col.AppliesTo(s, l.entry.Guarantees) {
		return nil, nil
	}
	if s.Cases != "" {
		return nil, fmt.Errorf("%s: each lock would get cases of its own; remove the key \"cases\"", s.Word())
	}
	s.BlackBox, s.AsDeployed = true, true
	if col.OfUser { // the built-in cases aim at one phase of ZooKeeper's tick
		s.DefaultZooKeeper = true
	}
	if s.Server == scenarios.ZooKeeperMachine && s.SyncLimit == 0 {
		s.SyncTimeout = cmp.Or(s.SyncTimeout, syncTimeout)
	}
	// With less grace, a client library that waits for its timeout would look like a stuck lock.
	s.Grace = max(s.Grace, s.RecoveryBound())
	if err := runner.Check(t.setup(l, s, 1)); err != nil {
		return nil, fmt.Errorf("%s: %w", s.Word(), err)
	}
	c := newCell(l, s.Name)
	c.lease, c.search.drawsPerSeed = s.Lease, drawsPerSeed
	if l.isBuiltInRow() && col.BuiltIn && c.lease == builtInLease && t.seeds.Len() <= defaultSeeds {
		c.search.drawsPerSeed = builtInDrawsPerSeed
	}
	declared := col.For(l.entry.Guarantees)
	c.groups, err = maker.Groups(declared, s, l.Name)
	if err != nil {
		return nil, err
	}
	c.search.Search, err = maker.Search(declared, s, l.Name)
	return c, err
}

// checkColumns refuses two columns of one name. One that fits no lock is an error if the user has named it, and is
// otherwise left out.
func (t *table) checkColumns(named bool) error {
	for i, c := range slices.Backward(t.columns) {
		if k := slices.IndexFunc(t.columns, func(other column) bool { return other.name == c.name }); k < i {
			return cli.Usage("%s and %s both have the name %s; change the key \"name\" of one", t.columns[k].Word, c.Word,
				c.name)
		}
		if slices.ContainsFunc(t.rows, func(r row) bool { return r.cells[i] != nil }) {
			continue
		} else if named && c.fitsAServer {
			return cli.Usage("%s needs a lock that is declared reentrant or to have a shared handle; declare that, or "+
				"leave it out", c.Word)
		} else if named {
			return cli.Usage("%s is for a server that none of the locks uses; leave it out, or name other locks", c.Word)
		}
		t.columns = slices.Delete(t.columns, i, i+1)
		for k := range t.rows {
			t.rows[k].cells = slices.Delete(t.rows[k].cells, i, i+1)
		}
	}
	return nil
}
