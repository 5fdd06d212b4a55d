package locktest

import (
	"bytes"
	"context"
	"encoding/json"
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

// Build describes an instrumented test binary.
type Build struct {
	Folder string
	Flags  []string // for the go command
	// Overlay is the user's own overlay, which maps paths to their replacements.
	Overlay map[string]string
	// Verbatim leaves the user's files as they are. The cover tool needs that: it ignores overlays.
	Verbatim bool
}

// Variables says what became of the mutable package-level variables of the user's packages.
type Variables struct {
	Isolated, Shared, Uncopyable []string // see overlay.Sources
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
	packages := b.sources(ctx)
	if b.Verbatim {
		for _, p := range packages {
			p.share("")
		}
	}
	for {
		var all Variables
		files := map[string][]byte{}
		for _, p := range packages {
			all.Isolated, all.Shared = append(all.Isolated, p.Isolated...), append(all.Shared, p.Shared...)
			all.Uncopyable = append(all.Uncopyable, p.Uncopyable...)
			maps.Copy(files, p.Files)
		}
		if len(files) == 0 {
			return all, b.compile(ctx, program, nil, messages)
		}
		var said strings.Builder
		if err := b.compile(ctx, program, files, &said); !errors.Is(err, errCompile) {
			return all, err
		}
		shareBroken(packages, said.String())
	}
}

// rewritten is the instrumentation of one package.
type rewritten struct {
	importPath string
	overlay.Sources
}

// share gives the instrumentation up.
func (p *rewritten) share(why string) {
	for _, name := range p.Isolated {
		p.Uncopyable, why = append(p.Uncopyable, name+why), ""
	}
	p.Uncopyable = append(p.Uncopyable, p.Shared...)
	p.Isolated, p.Shared, p.Files = nil, nil, nil
}

// shareBroken gives up the packages that the compiler has refused, or all if it names none. The rewriting does not know
// types, so it can break a build.
func shareBroken(packages []*rewritten, messages string) {
	found := false
	for _, p := range packages {
		if _, rest, named := strings.Cut("\n"+messages, "\n# "+p.importPath+"\n"); named && len(p.Files) > 0 {
			first, _, _ := strings.Cut(rest, "\n")
			p.share(" (its rewritten package does not compile: " + first + ")")
			found = true
		}
	}
	// All users of an exported variable must see the same copy.
	exports := slices.ContainsFunc(packages, func(p *rewritten) bool { return len(p.Exports.Names) > 0 })
	for _, p := range packages {
		if !found || exports {
			p.share(" (the rewritten program does not build)")
		}
	}
}

func (b Build) compile(ctx context.Context, program string, files map[string][]byte, messages io.Writer) error {
	scratch, err := os.MkdirTemp(filepath.Dir(program), "build-") // what an interrupt leaves goes with the program
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	built := filepath.Join(scratch, filepath.Base(program))
	command, err := overlay.Command(b.Folder, "test",
		slices.Concat([]string{"-c", "-vet=off", "-o", built}, b.compilerFlags(ctx), b.Flags)...)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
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
	if err := run(ctx, command, messages); ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return errCompile
	}
	earlier.keep(built)
	return os.Rename(built, program)
}

// compilerFlags leave out what only a debugger needs, unless the user has flags for the compiler.
func (b Build) compilerFlags(ctx context.Context) []string {
	if strings.Contains(strings.Join(b.Flags, " ")+goFlags(ctx, b.Folder), "-gcflags") {
		return nil
	}
	return overlay.CompilerFlags()
}

// listed is a package as go list describes it.
type listed struct {
	Dir, ImportPath   string
	GoFiles, CgoFiles []string
	Module            *struct {
		Path, GoVersion string
		Main            bool
		Replace         *struct{ Version string }
	}
}

// editable reports whether the package is the user's: the go command allows no overlay in the module cache.
func (p listed) editable() bool {
	m := p.Module
	return m != nil && (m.Main || m.Replace != nil && m.Replace.Version == "") && !strings.HasSuffix(p.ImportPath, ".test")
}

// sources instruments the user's packages. A package that cannot be read is named as shared.
func (b Build) sources(ctx context.Context) (all []*rewritten) {
	arguments := []string{"list", "-e", "-deps", "-test", "-json=Dir,ImportPath,GoFiles,CgoFiles,Module"}
	list := exec.CommandContext(ctx, "go", append(arguments, b.Flags...)...)
	list.Dir = b.Folder
	out, err := list.Output()
	var packages []listed
	for stream := json.NewDecoder(bytes.NewReader(out)); err == nil && stream.More(); {
		var p listed
		if err = stream.Decode(&p); p.editable() {
			packages = append(packages, p)
		}
	}
	if err != nil {
		return []*rewritten{{Sources: overlay.Sources{Shared: []string{"all (go list: " + err.Error() + ")"}}}}
	}
	imports := map[string]overlay.Exports{}
	for _, p := range packages { // a package comes after those that it imports
		if slices.ContainsFunc(packages, func(q listed) bool { return strings.HasPrefix(q.ImportPath, p.ImportPath+" [") }) {
			continue // the test's variant of the package is the one that is linked
		}
		var paths []string
		for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
			if p.Module.Path != picklockModule || strings.HasSuffix(name, "_test.go") {
				paths = append(paths, filepath.Join(p.Dir, name))
			}
		}
		replaced := slices.ContainsFunc(paths, func(path string) bool { _, is := b.Overlay[path]; return is })
		sources := &rewritten{importPath: p.ImportPath, Sources: overlay.Sources{Imports: imports}}
		if all = append(all, sources); replaced || sources.Add(paths, p.Module.GoVersion) != nil {
			sources.Uncopyable = append(sources.Uncopyable, "all of "+p.Dir)
		}
		path, _, _ := strings.Cut(p.ImportPath, " [")
		imports[path] = sources.Exports
	}
	return all
}

// Rewrites reports whether the build changes a file that is no test.
func (b Build) Rewrites(ctx context.Context) bool {
	for _, p := range b.sources(ctx) {
		for path := range p.Files {
			if !strings.HasSuffix(path, "_test.go") {
				return true
			}
		}
	}
	return false
}
