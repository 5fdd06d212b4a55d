package testbuild

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/harness/overlay"
)

// The names of the two builds, in flags and replay files.
const (
	Instrumented = "instrumented"
	Plain        = "plain"
)

// ErrUnavailable says that this machine cannot make the instrumented build, whatever the lock is like.
var ErrUnavailable = errors.New("no instrumented build")

// errCompile is returned after the compiler's messages have been written.
var errCompile = errors.New("its tests do not build")

// Build describes a test binary that has the engine.
type Build struct {
	Folder string
	Flags  []string // for the go command
	// Plain leaves all instrumentation out.
	Plain bool
	// Overlay is the user's own overlay, which maps paths to their replacements.
	Overlay map[string]string
	// Verbatim leaves the user's files as they are. The cover tool needs that: it ignores overlays.
	Verbatim bool

	overlayFile string // has Overlay
}

// Variables says what became of the mutable package-level variables of the lock's packages.
type Variables struct {
	Isolated, Shared, Uncopyable []string // see overlay.Sources
	// Failed are the packages of the lock that could not be instrumented, each with the reason.
	Failed []string
	// Skipped are dependencies that were taken for no part of the lock; see selectLock.
	Skipped []string
}

// Notes describes them for a result.
func (v Variables) Notes() (notes []string) {
	if len(v.Isolated) > 0 {
		notes = append(notes, "package variables copied for each simulated process: "+Some(v.Isolated))
	}
	const shared = "package variables that all simulated processes share, which can hide or cause a failure: "
	if len(v.Shared) > 0 {
		notes = append(notes,
			shared+Some(v.Shared)+"; comment them with "+lockcode.PerProcessDirective+", or use picklock.PerProcess")
	}
	if len(v.Uncopyable) > 0 {
		notes = append(notes, shared+Some(v.Uncopyable)+"; picklock cannot copy them, so use picklock.PerProcess")
	}
	const untested = ", so their variables are shared and their calls of sync/atomic functions are not preempted: "
	if len(v.Failed) > 0 {
		notes = append(notes, "packages that could not be instrumented"+untested+Some(v.Failed))
	}
	if len(v.Skipped) > 0 {
		notes = append(notes, "modules that are not treated as part of the lock"+untested+Some(v.Skipped))
	}
	return notes
}

// Some lists the first few names and counts the others.
func Some(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// Compile writes the binary to program. What the compiler says of a failure goes to messages.
func (b Build) Compile(ctx context.Context, program string, messages io.Writer) (Variables, error) {
	b = b.withEngine(ctx)
	if b.Plain {
		return Variables{}, b.compilePlain(ctx, program, messages)
	}
	packages, skipped := b.sources(ctx)
	if b.Verbatim {
		for _, p := range packages {
			p.share("")
		}
	}
	for {
		all, changes := combine(packages)
		all.Skipped = skipped
		if len(changes.Files) == 0 {
			return all, b.compile(ctx, program, changes, messages)
		}
		var said strings.Builder
		err := b.compile(ctx, program, changes, &said)
		if err == nil {
			return all, checkLinked(program, packages)
		}
		if !errors.Is(err, errCompile) {
			return all, err
		}
		shareBroken(packages, said.String())
	}
}

// rewritten is the instrumentation of one package.
type rewritten struct {
	importPath string
	module     overlay.Module
	failure    []string // for Variables.Failed
	overlay.Sources
}

// combine lists the user's own variables first, since a note has room for only a few.
func combine(packages []*rewritten) (all Variables, changes overlay.Rewriting) {
	changes.Files = map[string][]byte{}
	own, dependencies := byOrigin(packages)
	for _, p := range slices.Concat(own, dependencies) {
		all.Isolated, all.Shared = append(all.Isolated, p.Isolated...), append(all.Shared, p.Shared...)
		all.Uncopyable, all.Failed = append(all.Uncopyable, p.Uncopyable...), append(all.Failed, p.failure...)
		maps.Copy(changes.Files, p.Files)
		if p.isChanged() {
			changes.Modules = append(changes.Modules, &p.module)
		}
		if p.module.Main {
			changes.GoMod = p.module.GoMod
		}
	}
	return all, changes
}

func byOrigin(packages []*rewritten) (own, dependencies []*rewritten) {
	for _, p := range packages {
		if p.module.IsLocal() {
			own = append(own, p)
		} else {
			dependencies = append(dependencies, p)
		}
	}
	return own, dependencies
}

func (p *rewritten) isChanged() bool { return len(p.Files) > 0 }

func (p *rewritten) exports() bool { return len(p.Exports.Names) > 0 }

// path is the import path without the name of a test's variant.
func (p *rewritten) path() string {
	path, _, _ := strings.Cut(p.importPath, " [")
	return path
}

// share gives the instrumentation up.
func (p *rewritten) share(why string) {
	if p.isChanged() {
		p.failure = []string{p.path() + why}
	}
	for _, name := range p.Isolated {
		p.Uncopyable, why = append(p.Uncopyable, name+why), ""
	}
	p.Uncopyable = append(p.Uncopyable, p.Shared...)
	p.Isolated, p.Shared, p.Files = nil, nil, nil
}

// shareBroken gives up the packages that the compiler has refused. If it names none, the dependencies go first, and
// then all. The rewriting does not know types, so it can break a build.
func shareBroken(packages []*rewritten, messages string) {
	_, dependencies := byOrigin(packages)
	found, affected := false, dependencies
	for _, p := range packages {
		if _, rest, named := strings.Cut("\n"+messages, "\n# "+p.importPath+"\n"); named && p.isChanged() {
			first, _, _ := strings.Cut(rest, "\n")
			p.share(" (its rewritten package does not compile: " + first + ")")
			found = true
			if p.module.IsLocal() {
				affected = packages
			}
		}
	}
	if !found && slices.ContainsFunc(dependencies, (*rewritten).isChanged) {
		first, _, _ := strings.Cut(messages, "\n")
		for _, p := range dependencies {
			p.share(" (the rewritten program does not build: " + first + ")")
		}
		found = true
	}
	// All users of an exported variable must see the same copy.
	if !found || slices.ContainsFunc(affected, (*rewritten).exports) {
		for _, p := range packages {
			p.share(" (the rewritten program does not build)")
		}
	}
}

func (b Build) compile(ctx context.Context, program string, changes overlay.Rewriting, messages io.Writer) error {
	scratch, err := os.MkdirTemp(filepath.Dir(program), "build-") // what an interrupt leaves goes with the program
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	built := filepath.Join(scratch, filepath.Base(program))
	command, err := overlay.Command(b.Folder, "test",
		slices.Concat([]string{"-c", "-vet=off", "-o", built}, withoutCoverage, b.compilerFlags(ctx), b.Flags)...)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	files, err := changes.OutsideCache(command, b.Overlay)
	if err != nil {
		fmt.Fprintln(messages, err)
		return errCompile
	}
	earlier := b.earlierBinary(command)
	if earlier.isFirst() {
		announceFirstBuild()
	}
	earlier.offer(built)
	if err := overlay.Extend(command, scratch, b.Overlay, files); err != nil {
		return err
	}
	command.Env = append(command.Env, "GOTMPDIR="+scratch)
	if err := Run(ctx, command, messages); ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return errCompile
	}
	earlier.keep(built)
	return os.Rename(built, program)
}

func (b Build) compilePlain(ctx context.Context, program string, messages io.Writer) error {
	command := exec.Command("go", append([]string{"test", "-c", "-vet=off", "-o", program}, b.plainFlags()...)...)
	command.Dir = b.Folder
	command.Env = append(command.Environ(), "GOTMPDIR="+filepath.Dir(program)) // what an interrupt leaves goes with it
	if err := Run(ctx, command, messages); err != nil {
		return cmp.Or(ctx.Err(), errCompile)
	}
	return nil
}

// compilerFlags leave out what only a debugger needs, unless the user has flags for the compiler.
func (b Build) compilerFlags(ctx context.Context) []string {
	if strings.Contains(strings.Join(b.Flags, " ")+goFlags(ctx, b.Folder), "-gcflags") {
		return nil
	}
	return overlay.CompilerFlags()
}

// sources instruments the lock's packages. skipped is that of selectLock.
func (b Build) sources(ctx context.Context) (all []*rewritten, skipped []string) {
	packages, err := b.list(ctx)
	if err != nil {
		return []*rewritten{{failure: []string{"all (go list: " + err.Error() + ")"}}}, nil
	}
	packages, skipped = selectLock(packages)
	imports := map[string]overlay.Exports{}
	for _, p := range packages { // a package comes after those that it imports
		if slices.ContainsFunc(packages, func(q listed) bool { return strings.HasPrefix(q.ImportPath, p.ImportPath+" [") }) {
			continue // the test's variant of the package is the one that is linked
		}
		var paths []string
		for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
			if p.Module.Path != Module || strings.HasSuffix(name, "_test.go") {
				paths = append(paths, filepath.Join(p.Dir, name))
			}
		}
		sources := &rewritten{importPath: p.ImportPath, module: *p.Module}
		sources.Sources = overlay.Sources{Imports: imports, ImportPath: sources.path(), Replaced: b.Overlay}
		all = append(all, sources)
		err := sources.Add(paths, p.Module.GoVersion)
		if err != nil {
			sources.failure = []string{sources.path() + " (" + err.Error() + ")"}
		}
		imports[sources.path()] = sources.Exports
	}
	return all, skipped
}

// Rewrites reports whether the build changes a file that is no test, in the user's packages or in the further ones.
func (b Build) Rewrites(ctx context.Context, further []string) bool {
	packages, _ := b.withEngine(ctx).sources(ctx)
	for _, p := range packages {
		if !p.module.IsLocal() && !slices.Contains(further, p.path()) {
			continue
		}
		for path := range p.Files {
			if !strings.HasSuffix(path, "_test.go") {
				return true
			}
		}
	}
	return false
}
