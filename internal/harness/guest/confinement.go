package guest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/confine"
)

// Confinement is what a process may do while it loads a file. In a run, the options of the lock, job or loop apply.
type Confinement struct {
	Guarded  bool // it runs under a confine.Guard
	Writable []string
	Warning  string // if it should be guarded and cannot be
}

// Start starts a guest and has it load its file. The end of ctx interrupts the loading.
//
// The options are in the file, so a launch without a Confinement first loads it under the strictest one, and again if
// that has made a difference.
func Start(ctx context.Context, launch Launch) (*Guest, error) {
	if launch.Confinement != nil {
		return startConfined(ctx, launch, *launch.Confinement)
	}
	unavailable := confine.Available()
	first := Confinement{Guarded: unavailable == nil}
	g, err := load(ctx, launch, first)
	if errors.Is(err, errGuardedStart) {
		unavailable = errGuardedStart
		g, err = load(ctx, launch, Confinement{})
	}
	if g == nil {
		return nil, err
	}
	wanted, refused := g.wantedConfinement(unavailable), g.process.refusedInLoad.Load()
	if err == nil && refused == nil && (g.process.guard != nil || !wanted.Guarded) {
		g.launch.Confinement = &wanted
		return g, nil
	}
	g.Close()
	if err != nil && refused == nil {
		return nil, err
	} else if err != nil {
		return nil, &LoadError{Message: "while loading, " + refused.Refusal("writable") +
			"; the options apply only once the file has loaded, so import the application in the constructor"}
	}
	return startConfined(ctx, launch, wanted)
}

// Launch starts another process like this one.
func (g *Guest) Launch() Launch { return g.launch }

// errGuardedStart comes from a runtime behind a setuid wrapper, such as a snap.
var errGuardedStart = errors.New("its runtime does not start under a seccomp filter")

func startConfined(ctx context.Context, launch Launch, c Confinement) (*Guest, error) {
	g, err := load(ctx, launch, c)
	if g == nil {
		return nil, err
	}
	if refused := g.process.refusedInLoad.Load(); refused != nil {
		err = &LoadError{Message: "while loading, " + refused.Refusal("writable")}
	}
	if err != nil {
		g.Close()
		return nil, err
	}
	return g, nil
}

// confineLoading waits until the shim runs, because a version manager that starts the runtime may write its own files.
func (g *Guest) confineLoading() error {
	p := g.process
	if p.guard == nil {
		return nil
	}
	if _, err := g.offstage(); err != nil {
		return errors.Join(errGuardedStart, err)
	}
	p.guard.Enforce(confine.NewPolicy(append([]string{g.launch.Scratch}, g.launch.Confinement.Writable...),
		func(a confine.Access) { p.refusedInLoad.CompareAndSwap(nil, &a) }))
	return nil
}

func (g *Guest) wantedConfinement(unavailable error) (c Confinement) {
	for _, d := range g.declarations {
		if d.Confined {
			c.Guarded, c.Writable = true, append(c.Writable, d.Writable...)
		}
	}
	if c.Guarded && unavailable != nil {
		return Confinement{Warning: confine.Warning(unavailable)}
	}
	return c
}

// isolate gives the machine of a lock private files, which that of a job or a loop always has. A lock that has turned
// confinement off, or lists writable paths, has asked for the real ones. The Java shim has no private files.
func (m *machine) isolate(d *declaration) {
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	if d.Confined && len(d.Writable) == 0 && m.guest.launch.Language != "java" && m.files.root == "" {
		m.stepLocked(newEvent("isolate", 0))
	}
}

// enforce applies the options of what is about to be constructed.
func (g *Guest) enforce(d *declaration) {
	switch p := g.process; {
	case p.guard == nil:
	case d.Confined:
		p.guard.Enforce(confine.NewPolicy(append([]string{g.launch.Scratch}, d.Writable...),
			func(a confine.Access) { p.refused.CompareAndSwap(nil, &a) }))
	default:
		p.guard.Enforce(nil)
	}
}

// withRefusal puts a refused access before the actions of its step, since any failure among them may follow from it.
func (p *process) withRefusal(actions []action) []action {
	if a := p.refused.Swap(nil); a != nil {
		return slices.Insert(actions, 0, action{verb: "refuse", text: a.Refusal("writable")})
	}
	return actions
}

// arguments are those of the guest's command. A confined JVM has no private files, so its temporary ones need a place.
func (l Launch) arguments() []string {
	if l.Language == "java" && l.Confinement.Guarded {
		return append([]string{"-Djava.io.tmpdir=" + l.Scratch}, l.Args[1:]...)
	}
	return l.Args[1:]
}

// paths is an option that is one path or a JSON list of them.
type paths []string

func (p *paths) set(name, value string) error {
	*p = paths{value}
	if strings.HasPrefix(value, "[") && json.Unmarshal([]byte(value), p) != nil || slices.Contains(*p, "") {
		return fmt.Errorf("%s is %s: want a list of paths", name, value)
	}
	return nil
}
