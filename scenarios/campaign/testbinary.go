package campaign

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The environment variables by which another process starts a test binary for the locks that its tests describe.
const (
	// ServeVariable, if set, makes it a worker.
	ServeVariable = declared.ServeVariable
	// DescribeVariable names the file to which each lock is described.
	DescribeVariable = declared.DescribeVariable
)

// Protocol is the version of what is said between a TestBinary and the process that uses it. It rises with every change
// of Description, task and answer, and of what they are made of.
const Protocol = 26

// TestPattern is what the flag -run of a test binary wants for the tests with these full names.
func TestPattern(tests ...string) string {
	var patterns []string
	for _, test := range tests {
		var parts []string
		for part := range strings.SplitSeq(test, "/") {
			parts = append(parts, "^"+regexp.QuoteMeta(part)+"$")
		}
		patterns = append(patterns, strings.Join(parts, "/"))
	}
	return strings.Join(patterns, "|")
}

// Description is what a test says of its lock to a process that does not have it.
type Description struct {
	Protocol   int
	Version    string // of picklock
	Test       string // the name of the test
	Name       string // of the lock
	Backend    string
	Guarantees impl.Guarantees
	Servers    int
	Lease      time.Duration
	Strict     string // as in impl.Entry
	// Known is as in impl.Entry.
	Known []impl.KnownDefect `json:",omitempty"`
	// Confined is as in impl.Entry.
	Confined bool `json:",omitempty"`
	// Unconfinable says that it is to be confined, and its system or its runtime does not allow that.
	Unconfinable bool `json:",omitempty"`
	// Guest is as in impl.Entry.
	Guest bool `json:",omitempty"`
	// RacesUnchecked says that it is Go code in a build without the race detector.
	RacesUnchecked bool `json:",omitempty"`
	// Draft says what the user has yet to fill in. Such an adapter can fail, but it cannot pass.
	Draft string `json:",omitempty"`
	// DefaultLease says that the lock declares no lease, so Lease is the default of its language.
	DefaultLease bool `json:",omitempty"`
	// MayRepeat says that a job has stated 0 as its period. In Go and Java that cannot be told from the default.
	MayRepeat bool `json:",omitempty"`
}

// DescriptionOf describes a lock with its number of servers and its lease.
func DescriptionOf(e impl.Entry, servers int, lease time.Duration) Description {
	return Description{
		Name: e.Name, Backend: e.Backend, Guarantees: e.Guarantees, Servers: servers, Lease: lease, Strict: e.Strict,
		Confined: e.Confined, Known: e.Known, Guest: e.Guest,
	}
}

// Describe adds a lock to the file that DescribeVariable names.
func Describe(d Description) error {
	d.Protocol = Protocol
	file, err := os.OpenFile(os.Getenv(DescribeVariable), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(file).Encode(d), file.Close())
}

// ReadDescriptions reads what Describe has written.
func ReadDescriptions(file string) ([]Description, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	var all []Description
	for lines := json.NewDecoder(bytes.NewReader(text)); lines.More(); {
		var d Description
		if err := lines.Decode(&d); err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	return all, nil
}

// Suite returns the scenarios that the lock must stand.
func (d *Description) Suite() []*scenarios.Scenario {
	return scenarios.Suite(*d.entry(), d.Servers, d.Lease)
}

// Load is scenarios.LoadFor for the lock.
func (d *Description) Load(word string) (*scenarios.Scenario, error) {
	return scenarios.LoadFor(word, *d.entry(), d.Servers, d.Lease)
}

func (d *Description) entry() *impl.Entry {
	return &impl.Entry{
		Name: d.Name, Backend: d.Backend, Guarantees: d.Guarantees, Library: true, Servers: d.Servers > 1,
		Lease: d.Lease, Strict: d.Strict, Known: d.Known, Guest: d.Guest,
		New: func(impl.Environment, impl.Settings) (impl.Lock, error) {
			return nil, errors.New("the lock is in another program") // see TestBinary
		},
	}
}

// ofTest reports whether a lock is one that a test describes.
func ofTest(locks *runner.Locks, implementation string) bool {
	entry, err := locks.Lookup(implementation)
	return err != nil || entry.Library
}

// TestBinary runs locks that this program does not have: it is sent each request and returns the result. One process
// of it stays for run after run, and a new one takes the place of one that died.
type TestBinary struct {
	// Command makes the command that starts a process, as for Workers.
	Command func(ctx context.Context) *exec.Cmd
	pool    *pool
}

// Add returns locks with one more, which this binary runs.
func (b *TestBinary) Add(locks *runner.Locks, d Description) *runner.Locks {
	return locks.WithRemote(*d.entry(), remote{b})
}

// Register is Add for the catalogue of this program.
func (b *TestBinary) Register(d Description) { runner.RegisterRemote(*d.entry(), remote{b}) }

// Workers returns so many workers that share their processes with b. A campaign also prepares with all of them.
func (b *TestBinary) Workers(number int) Workers {
	return Workers{Command: b.Command, Number: number, pool: b.processes()}
}

// Start is for a worker that answers one JSON value before it reads tasks. It starts that in place of all others, and
// reads the value into greeting.
func (b *TestBinary) Start(ctx context.Context, command func(context.Context) *exec.Cmd, greeting any) error {
	b.Close()
	p := b.processes().take(command)
	defer b.pool.keep(p)
	return p.exchange(ctx, nil, greeting)
}

// Close ends the processes. It must be called.
func (b *TestBinary) Close() { b.processes().drain() }

func (b *TestBinary) processes() *pool {
	if b.pool == nil {
		b.pool = &pool{}
	}
	return b.pool
}
