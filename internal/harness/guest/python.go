package guest

import (
	"context"
	"os"
	"path/filepath"
)

func launchPython(_ context.Context, f File, shim string) (Launch, error) {
	return Launch{
		Args: []string{f.Runtime, "-B", filepath.Join(shim, "main.py"), f.Path},
		Env: []string{
			"PYTHONHASHSEED=0", // or the order of sets would differ between guests
			"PICKLOCK_BYTECODE=" + bytecodeCache(),
		},
	}, nil
}

// bytecodeCache is the directory for the compiled shim, or "" if the user has no cache. See bytecode.py.
func bytecodeCache() string {
	cache, err := os.UserCacheDir()
	directory := filepath.Join(cache, "picklock", "python-bytecode")
	if err != nil || os.MkdirAll(directory, 0o700) != nil {
		return ""
	}
	return directory
}
