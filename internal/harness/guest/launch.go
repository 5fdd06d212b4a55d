package guest

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed shims/python/*.py shims/python/picklock_shim/*.py shims/node/*.mjs shims/java
//go:embed shims/python/picklock_shim/slicing/*.py shims/python/picklock_shim/drafting/*.py
var shims embed.FS

// File is a source file that defines locks, and how to run it.
type File struct {
	Path      string
	Runtime   string   // the program that runs it; "" is the usual one in PATH
	Classpath string   // for Java
	Shared    []string // packages that are loaded once for all machines
}

// Launch is the command that starts a guest.
type Launch struct {
	Language string
	File     string // the name of the user's file, without its directory
	Args     []string
	Env      []string // added to the environment

	Path        string       // of the user's file
	Scratch     string       // the directory that a confined guest may write
	Confinement *Confinement // nil until a guest has read the file's options
	// OwnInvariants says, by the name of a job, why its member invariant is not the option.
	OwnInvariants map[string]string
}

// language is all that the host knows about one.
type language struct {
	name       string
	extensions []string
	runtime    string
	// launch is given absolute paths, and a directory that holds the shim's sources.
	launch func(ctx context.Context, f File, shim string) (Launch, error)
}

var languages = []language{
	{"python", []string{".py"}, "python3", launchPython},
	{"node", []string{".js", ".cjs", ".mjs", ".ts", ".cts", ".mts"}, "node", launchNode},
	{"java", []string{".java"}, "java", launchJava},
}

func languageOf(path string) *language {
	for i, l := range languages {
		if slices.Contains(l.extensions, filepath.Ext(path)) {
			return &languages[i]
		}
	}
	return nil
}

// Handles reports whether a path names a file for a guest, and not a Go package.
func Handles(path string) bool {
	info, err := os.Stat(path)
	return languageOf(path) != nil && (err != nil || !info.IsDir())
}

// HasOneThread reports whether a path names a file whose language runs all code on one thread.
func HasOneThread(path string) bool { return Handles(path) && languageOf(path).name == "node" }

// Prepare writes what a guest needs into an empty directory, which must outlive the guests.
func (f File) Prepare(ctx context.Context, directory string) (Launch, error) {
	l := languageOf(f.Path)
	if f.Classpath != "" && l.name != "java" {
		return Launch{}, errors.New("--classpath is for Java files only")
	}
	if info, err := os.Stat(f.Path); err != nil || !info.Mode().IsRegular() {
		return Launch{}, fmt.Errorf("there is no such file; \"picklock init %s\" writes one to start from", l.name)
	}
	runtime := cmp.Or(f.Runtime, l.runtime)
	var err error
	if f.Runtime, err = exec.LookPath(runtime); err != nil {
		return Launch{}, fmt.Errorf("%s was not found: install it, or name the program with --runtime", runtime)
	}
	if f.Path, err = filepath.Abs(f.Path); err != nil {
		return Launch{}, err
	}
	sources, err := fs.Sub(shims, "shims/"+l.name)
	if err != nil {
		return Launch{}, err
	}
	shim := filepath.Join(directory, l.name)
	if err := os.CopyFS(shim, sources); err != nil {
		return Launch{}, err
	}
	launch, err := l.launch(ctx, f, shim)
	launch.Language, launch.File = l.name, filepath.Base(f.Path)
	launch.Path, launch.Scratch = f.Path, directory
	launch.Args = append(launch.Args, strings.Join(f.Shared, ","))
	return launch, err
}
