package guest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// timeoutVariable sets how long one step may compute or be blocked.
const timeoutVariable = "PICKLOCK_GUEST_TIMEOUT"

// Guest is a process that has loaded a file of locks. It serves one run at a time.
type Guest struct {
	Locks   []Lock
	Sources []string // the files that the locks were loaded from
	// Warnings are what Start and Rehearse have noticed.
	Warnings []string

	declarations []*declaration // of Locks

	launch   Launch
	mutex    sync.Mutex // held during a step; guards the machines and all that they own
	process  *process
	machines []*machine
	booted   int64
	observes bool   // see ObserveInvariants
	drafted  string // see WriteDraft
}

// Lock is one lock, job or leader loop of a file.
type Lock struct {
	Entry       impl.Entry
	Description campaign.Description
}

// LoadError says why a file cannot be loaded.
type LoadError struct {
	Message string
	Detail  string // a stack, or the compiler's messages
}

func (e *LoadError) Error() string { return e.Message }

// load starts a process and has it load the file. If only the file is at fault, it returns the guest with the error.
func load(ctx context.Context, launch Launch, confinement Confinement) (*Guest, error) {
	launch.Confinement = &confinement
	timeout := 20 * time.Second
	if text := os.Getenv(timeoutVariable); text != "" {
		var err error
		if timeout, err = time.ParseDuration(text); err != nil || timeout <= 0 {
			return nil, fmt.Errorf("%s is %q: want a duration such as 1m", timeoutVariable, text)
		}
	}
	command := exec.Command(launch.Args[0], launch.arguments()...)
	command.Env = append(append(os.Environ(), "TZ=UTC"), launch.Env...)
	p, err := startProcess(command, timeout, confinement.Guarded)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { kill(command) })()
	g := &Guest{launch: launch, process: p}
	if err := g.confineLoading(); err != nil {
		g.Close()
		return nil, err
	}
	return g, g.describe()
}

// ShareProcessor keeps this process and the guest on one processor until Close. It is for a process that does nothing
// but serve this guest.
func (g *Guest) ShareProcessor() {
	g.process.affinity = newAffinity(os.Getpid(), g.process.command.Process.Pid)
}

// Afresh calls run while a new process, which has served no run yet, plays the machines. The old one goes on
// afterwards, because it has compiled its code, unless it has died. No run may be under way.
func (g *Guest) Afresh(ctx context.Context, run func()) error {
	other, err := Start(ctx, g.launch)
	if err != nil {
		return err
	}
	defer other.Close()
	g.swap(other)
	run()
	if other.process.failure == nil {
		g.swap(other)
	}
	return nil
}

func (g *Guest) swap(other *Guest) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.process, other.process = other.process, g.process
	g.machines, other.machines = other.machines, g.machines
}

// Close ends the process and returns the CPU time that it has used.
func (g *Guest) Close() time.Duration { return g.process.close() }

// offstage delivers events to a machine that belongs to no run.
func (g *Guest) offstage(events ...event) (actions []action, err error) {
	at := stamp{wall: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro()}
	ip, mac := addresses("c0")
	boot := newEvent("boot", 0, "0", "c0", "1", "0", "c0", ip, mac, noTimeServer)
	for _, e := range slices.Concat([]event{boot}, events, []event{newEvent("end", 0)}) {
		more, err := g.process.step(at, e)
		if crash, died := errors.AsType[*lockcode.Crash](err); died {
			headline, output, _ := strings.Cut(crash.Report, "\n")
			return nil, &LoadError{"while loading, " + headline, output}
		} else if err != nil {
			return nil, err
		}
		actions = append(actions, more...)
	}
	return actions, nil
}

// describe loads the file. That also loads the libraries ahead of the first run.
func (g *Guest) describe() error {
	actions, err := g.offstage(newEvent("describe", 0))
	if err != nil {
		return err
	}
	for _, a := range actions {
		switch a.verb {
		case "abort", "refuse":
			return &LoadError{a.text, a.detail}
		case "source":
			g.Sources = append(g.Sources, a.text)
		case "lock", "job", "leader":
			if slices.ContainsFunc(g.declarations, func(d *declaration) bool { return d.name == a.text }) {
				return fmt.Errorf("two locks are named %s: rename one", a.text)
			}
			d := &declaration{kind: kind(a.verb), name: a.text, Lock: picklock.Lock{Confined: true}}
			g.declarations = append(g.declarations, d)
		case "declare", "attribute":
			d := g.declarations[len(g.declarations)-1]
			if a.verb == "attribute" && g.ownsAttribute(d, a.text, a.detail) {
				continue
			}
			if err := d.set(a.text, a.detail, a.verb == "declare"); err != nil {
				return fmt.Errorf("%s: %w", d.name, err)
			}
		}
	}
	if !slices.ContainsFunc(actions, func(a action) bool { return a.verb == "described" }) {
		return errors.New("the file waits for a server or a timer while it loads; do that where the lock is constructed")
	}
	return g.listLocks()
}

// listLocks makes Locks of the declarations.
func (g *Guest) listLocks() error {
	g.Locks = nil
	for _, d := range g.declarations {
		if why := g.launch.OwnInvariants[d.name]; why != "" {
			g.ignoreInvariant(d, why)
		}
		describe := g.applicationEntry
		if d.kind == lockKind {
			describe = g.lockEntry
		}
		entry, err := describe(d, g.launch.Language)
		if err != nil {
			return fmt.Errorf("%s: %w", d.name, err)
		}
		entry.Guest, entry.Confined = true, d.Confined
		description := campaign.DescriptionOf(entry, d.Servers, d.withDefaults().Lease)
		description.Draft, description.DefaultLease = d.leftToDo(), d.Lease == 0
		description.MayRepeat = d.job.Every == 0 && slices.Contains(d.stated, "every")
		description.Unconfinable = d.Confined && !g.launch.Confinement.Guarded
		entry.OwnSession = true
		g.Locks = append(g.Locks, Lock{entry, description})
	}
	return nil
}

func (g *Guest) lockEntry(d *declaration, language string) (impl.Entry, error) {
	if d.SharedHandle && d.takesRequests() {
		return impl.Entry{}, errors.New("sharedHandle excludes leasePerCall, permitsPerCall and keyPerCall, since a lock " +
			"object has one request at a time: declare them on separate locks")
	}
	lock := d.withDefaults()
	lock.New = func(on *picklock.Machine) (picklock.Mutex, error) {
		m := g.machine(on)
		g.enforce(d)
		m.isolate(d)
		return m.newMutex(d, on)
	}
	return lock.Entry(language + "/" + d.name)
}
