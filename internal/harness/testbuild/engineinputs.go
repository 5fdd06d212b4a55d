package testbuild

import (
	"context"
	"path/filepath"
	"slices"
)

// EngineInputs lists what can change the engine and leave the running binary as it is: the main module's go.mod, and
// the directories of a picklock that has no version, such as a submodule. go test must not reuse a pass after that.
func EngineInputs(ctx context.Context, scratch string) ([]string, error) {
	b, err := ownBuild(ctx, scratch)
	if err != nil {
		return nil, err
	}
	inputs, err := b.engineSources(ctx)
	for i, path := range inputs {
		// The go command ignores an input unless its path begins with the module's, and it does not clean the path.
		if relative, err := filepath.Rel(resolve(StartFolder), resolve(path)); err == nil {
			inputs[i] = StartFolder + string(filepath.Separator) + relative
		}
	}
	return inputs, err
}

func (b Build) engineSources(ctx context.Context) (paths []string, err error) {
	packages, err := b.withEngine(ctx).list(ctx)
	for _, p := range packages {
		if p.Module.Main {
			paths = append(paths, p.Module.GoMod)
		}
		if p.Module.Path != Module || !p.Module.IsLocal() || p.ImportPath == Module { // the root is in the running binary
			continue
		}
		for _, name := range slices.Concat(p.GoFiles, p.EmbedFiles) {
			paths = append(paths, filepath.Dir(filepath.Join(p.Dir, name)))
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths), err
}
