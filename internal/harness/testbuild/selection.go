package testbuild

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/lockcode"
	"github.com/picklock-dev/picklock/internal/harness/overlay"
)

// listed is a package as go list describes it.
type listed struct {
	Dir, ImportPath            string
	GoFiles, CgoFiles, Imports []string
	EmbedFiles                 []string
	Module                     *overlay.Module
}

// list returns the packages of the test binary outside the standard library, each after those that it imports.
func (b Build) list(ctx context.Context) (packages []listed, err error) {
	const fields = "-json=Dir,ImportPath,GoFiles,CgoFiles,EmbedFiles,Imports,Module"
	arguments := []string{"list", "-e", "-deps", "-test", fields}
	list := exec.CommandContext(ctx, "go", append(arguments, b.plainFlags()...)...)
	list.Dir = b.Folder
	out, err := list.Output()
	for stream := json.NewDecoder(bytes.NewReader(out)); err == nil && stream.More(); {
		var p listed
		err = stream.Decode(&p)
		if p.Module != nil && !strings.HasSuffix(p.ImportPath, ".test") {
			packages = append(packages, p)
		}
	}
	return packages, err
}

// selectLock returns the packages to instrument: the user's own, and those of the dependencies that are the lock.
// A module is the lock if one of its packages leads to a Redis or ZooKeeper client through its imports. A lock can
// also get its client through an interface, so a module counts too if instrumented code imports a package of it that
// declares a release.
//
// Other modules, such as loggers and codecs, stay as they are: a copy of their registries for each process is slow,
// and can break them. skipped names those of them that instrumented code imports and that synchronize goroutines.
func selectLock(packages []listed) (selected []listed, skipped []string) {
	candidates, isLock := withoutHarness(packages), modulesWithClients(packages)
	chosen := func(p listed) bool { return p.Module.IsLocal() || candidates[p.ImportPath] && isLock[p.Module.Path] }
	examined := map[string]bool{}
	for grown := true; grown; {
		grown, skipped = false, nil
		imported := map[string]bool{}
		for _, p := range slices.Backward(packages) {
			if chosen(p) {
				mark(imported, p.Imports)
			} else if candidates[p.ImportPath] && imported[p.ImportPath] {
				if !examined[p.ImportPath] && p.declaresRelease() {
					isLock[p.Module.Path], grown = true, true
				} else if slices.Contains(p.Imports, "sync") || slices.Contains(p.Imports, "sync/atomic") {
					skipped = append(skipped, p.Module.Path)
				}
				examined[p.ImportPath] = true
			}
		}
	}
	slices.Sort(skipped)
	return slices.DeleteFunc(slices.Clone(packages), func(p listed) bool { return !chosen(p) }), slices.Compact(skipped)
}

// withoutHarness is the set of packages that are neither a client nor needed by picklock itself.
func withoutHarness(packages []listed) map[string]bool {
	harness, others := map[string]bool{}, map[string]bool{}
	for _, p := range slices.Backward(packages) {
		if harness[p.ImportPath] || p.Module.Path == Module {
			mark(harness, p.Imports)
		} else if !lockcode.IsClient(p.ImportPath) {
			others[p.ImportPath] = true
		}
	}
	return others
}

// modulesWithClients is the set of modules with a package that imports a client, directly or not.
func modulesWithClients(packages []listed) map[string]bool {
	modules, leads := map[string]bool{}, map[string]bool{}
	for _, p := range packages {
		if slices.ContainsFunc(p.Imports, func(path string) bool { return leads[path] || lockcode.IsClient(path) }) {
			modules[p.Module.Path], leads[p.ImportPath] = true, true
		}
	}
	return modules
}

func mark(set map[string]bool, paths []string) {
	for _, path := range paths {
		set[path] = true
	}
}

var releaseFunction = regexp.MustCompile(`\nfunc (\([^)]*\) )?(Un[lL]ock\w*|Release(Lock|Context)?)[(\[]`)

// declaresRelease searches the text, since parsing every imported package would slow down a warm build.
func (p listed) declaresRelease() bool {
	return slices.ContainsFunc(slices.Concat(p.GoFiles, p.CgoFiles), func(name string) bool {
		text, err := os.ReadFile(filepath.Join(p.Dir, name))
		return err == nil && releaseFunction.Match(text) // the compiler reports a file that cannot be read
	})
}
