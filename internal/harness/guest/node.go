package guest

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
)

func launchNode(ctx context.Context, f File, shim string) (Launch, error) {
	if strings.HasSuffix(f.Path, "ts") {
		compile := exec.CommandContext(ctx, f.Runtime, "--no-warnings", filepath.Join(shim, "precompile.mjs"), f.Path)
		if output, err := compile.CombinedOutput(); err != nil {
			return Launch{}, errors.New(cmp.Or(strings.TrimSpace(string(output)), err.Error()))
		}
	}
	return Launch{
		Args: []string{
			f.Runtime, "--no-warnings", "--experimental-vm-modules", "--experimental-import-meta-resolve",
			// Most objects die with their run, and a guest has one processor.
			"--min-semi-space-size=32", "--max-semi-space-size=32", "--single-threaded-gc",
			// Each machine compiles its ES modules. V8 would cache all those copies under one hash, and never reuse one,
			// so each run would be slower than the one before.
			"--no-compilation-cache",
			filepath.Join(shim, "main.mjs"), f.Path,
		},
		Env: []string{"NODE_DISABLE_COMPILE_CACHE=1"}, // native code would write it to a real directory
	}, nil
}
