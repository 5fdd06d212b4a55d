package table

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/usage"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/table/cases"
)

// Request says which table to make.
type Request struct {
	// Named are the locks of the rows; none for the default table. AddLockers adds the Locker of each of their servers.
	Named      []campaign.NamedLock
	AddLockers bool
	// Columns are names of built-in columns or cases, or files; none for all built-in columns.
	Columns []string
	Seeds   scenarios.Seeds
	// Lease is that of every lock; 0 to leave each its own.
	Lease time.Duration

	// Locks has all that can be named, and UsersLocks describes those of them that are not built in.
	Locks      *runner.Locks
	UsersLocks []campaign.Description
	Workers    campaign.Workers

	// CheckOptions refuses an option that a lock does not take in some scenarios.
	CheckOptions func(campaign.NamedLock, ...*scenarios.Scenario) error
	// Note is told when a lock is left out, or its TTL is not its lease.
	Note func(string)
}

// Plan makes the empty table. It runs each lock alone, to learn its lease and its replicas.
func Plan(ctx context.Context, req Request) (*Table, error) {
	locks, err := req.locks()
	if err != nil {
		return nil, err
	}
	files, err := cases.Read(req.Columns)
	if err != nil {
		return nil, err
	}
	t := &Table{Seeds: req.Seeds, runs: &campaign.Comparison{Locks: req.Locks, Workers: req.Workers}}
	for _, file := range files {
		t.Columns = append(t.Columns, Column{Column: file})
	}
	err = req.checkOptions(locks)
	if err != nil {
		return nil, err
	}
	err = req.probe(ctx, t, locks)
	if err != nil {
		return nil, err
	}
	maker := &cases.Maker{}
	for _, l := range locks {
		r := Row{Lock: l, Cells: make([]*Cell, len(files))}
		for i := range t.Columns {
			r.Cells[i], err = t.cellFor(l, &t.Columns[i], maker)
			if err != nil {
				return nil, err
			}
		}
		t.Rows = append(t.Rows, r)
	}
	for _, cell := range t.Applicable() {
		if req.Lease != 0 && cell.Lease != req.Lease {
			return nil, usage.Errorf("--lease: the file of %s states another lease; remove it there", cell.Fault)
		}
	}
	return t, t.checkColumns(len(req.Columns) > 0)
}

func (req *Request) checkOptions(locks []Lock) error {
	for _, l := range locks {
		s, err := l.Parse("", []byte(loneAcquire))
		if err != nil {
			return err
		}
		err = req.CheckOptions(l.NamedLock, s)
		if err != nil {
			return err
		}
	}
	return nil
}

// cellFor returns nil if the column does not apply to the lock. It gives the column the name that its file has.
func (t *Table) cellFor(l Lock, col *Column, maker *cases.Maker) (*Cell, error) {
	s, err := l.Parse(col.Word, col.Text)
	if err != nil {
		return nil, err
	}
	col.Name, col.About = s.Name, strings.Join(strings.Fields(s.About), " ")
	col.fitsAServer = col.fitsAServer || s.Server == l.Entry.Backend
	if s.Server != l.Entry.Backend || !col.AppliesTo(s, l.Entry.Guarantees) {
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
	if err := runner.Check(t.Setup(l, s, 1)); err != nil {
		return nil, fmt.Errorf("%s: %w", s.Word(), err)
	}
	c := newCell(l, s.Name)
	c.Lease, c.search.drawsPerSeed = s.Lease, DrawsPerSeed
	if l.isBuiltInRow() && col.BuiltIn && c.Lease == builtInLease && t.Seeds.Len() <= DefaultSeeds {
		c.search.drawsPerSeed = builtInDrawsPerSeed
	}
	declared := col.For(l.Entry.Guarantees)
	c.Groups, err = maker.Groups(declared, s, l.Name)
	if err != nil {
		return nil, err
	}
	c.search.Search, err = maker.Search(declared, s, l.Name)
	return c, err
}

// checkColumns refuses two columns of one name. One that fits no lock is an error if the user has named it, and is
// otherwise left out.
func (t *Table) checkColumns(named bool) error {
	for i, c := range slices.Backward(t.Columns) {
		if k := slices.IndexFunc(t.Columns, func(other Column) bool { return other.Name == c.Name }); k < i {
			return usage.Errorf("%s and %s both have the name %s; change the key \"name\" of one", t.Columns[k].Word, c.Word,
				c.Name)
		}
		if slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Cells[i] != nil }) {
			continue
		} else if named && c.fitsAServer {
			return usage.Errorf("%s needs a lock that is declared reentrant or to have a shared handle; declare that, or "+
				"leave it out", c.Word)
		} else if named {
			return usage.Errorf("%s is for a server that none of the locks uses; leave it out, or name other locks", c.Word)
		}
		t.Columns = slices.Delete(t.Columns, i, i+1)
		for k := range t.Rows {
			t.Rows[k].Cells = slices.Delete(t.Rows[k].Cells, i, i+1)
		}
	}
	return nil
}
