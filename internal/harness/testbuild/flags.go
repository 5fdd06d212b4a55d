package testbuild

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// goFlagsWord matches one flag of GOFLAGS. The go command allows quotes only around a whole flag.
var goFlagsWord = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

// goFlags are the flags that the go command adds to every build in a folder, including those of go env -w.
func goFlags(ctx context.Context, folder string) string {
	env := exec.CommandContext(ctx, "go", "env", "GOFLAGS")
	env.Dir = folder
	flags, _ := env.Output() // the build reports a go command that does not work
	return string(flags)
}

func splitGoFlags(text string) (words []string) {
	for _, match := range goFlagsWord.FindAllStringSubmatch(text, -1) {
		words = append(words, match[1]+match[2]+match[3])
	}
	return words
}

// EngineTag is the build tag with which the root package imports the engine.
const EngineTag = "picklock"

// Tags is the flag with the user's tags and EngineTag.
func (b Build) Tags(ctx context.Context) string {
	own := ""
	for _, word := range append(splitGoFlags(goFlags(ctx, b.Folder)), b.Flags...) {
		if name, value, _ := strings.Cut(word, "="); name == "-tags" || name == "--tags" {
			own = value
		}
	}
	tags := append(strings.Fields(strings.ReplaceAll(own, ",", " ")), EngineTag)
	return "-tags=" + strings.Join(tags, ",")
}

// withEngine adds Tags, which replaces the earlier -tags of a command.
func (b Build) withEngine(ctx context.Context) Build {
	b.Flags = append(slices.Clone(b.Flags), b.Tags(ctx))
	return b
}

// FromGoFlags is the build that GOFLAGS asks for in a folder. It also returns that variable.
func FromGoFlags(ctx context.Context, folder, scratch string) (b Build, flags string, err error) {
	workingFolder, err := os.Getwd()
	if err != nil {
		return b, "", err
	}
	b.Folder, flags = absolute(workingFolder, folder), goFlags(ctx, folder)
	err = b.inherit(splitGoFlags(flags), workingFolder, scratch)
	return b, flags, err
}

// goCommandLine has the arguments and the directory of the go command that started this process, where /proc shows
// them.
func goCommandLine() (arguments []string, folder string) {
	parent := fmt.Sprintf("/proc/%d/", os.Getppid())
	line, _ := os.ReadFile(parent + "cmdline")
	arguments = strings.Split(string(line), "\x00")
	folder, err := os.Readlink(parent + "cwd")
	if err != nil || filepath.Base(arguments[0]) != "go" {
		return nil, StartFolder
	}
	environment, _ := os.ReadFile(parent + "environ")
	return arguments, workingDirectory(folder, strings.Split(string(environment), "\x00"))
}

// workingDirectory is what os.Getwd returns in a process with that resolved directory and environment. The go command
// compares patterns and an overlay's paths with this, which keeps the symbolic links of PWD.
func workingDirectory(resolved string, environment []string) string {
	for _, variable := range environment {
		named, isPWD := strings.CutPrefix(variable, "PWD=")
		if isPWD && filepath.IsAbs(named) && resolve(named) == resolved {
			return named
		}
	}
	return resolved
}

// inherit takes the flags that decide which code is tested but that a binary does not record. The user has given them
// in workingFolder, and the build runs in the package's, so their paths become absolute.
func (b *Build) inherit(words []string, workingFolder, scratch string) error {
	overlayFile := ""
	for i := 0; i < len(words) && words[i] != "-args" && words[i] != "--args"; i++ {
		name, value, joined := strings.Cut(words[i], "=")
		if !joined && i+1 < len(words) {
			value = words[i+1]
		}
		name = strings.Replace(name, "--", "-", 1)
		switch name {
		case "-mod", "-ldflags", "-asmflags", "-toolexec":
			b.Flags = append(b.Flags, name+"="+value)
		case "-modfile":
			b.Flags = append(b.Flags, name+"="+opened(b.baseOf(value, workingFolder), value))
		case "-overlay":
			overlayFile = value
		}
	}
	if overlayFile == "" {
		return nil
	}
	return b.readOverlay(b.baseOf(overlayFile, workingFolder), overlayFile, scratch)
}

// baseOf is the folder to which a flag's path is relative: the working folder, or the package's if only that has it.
func (b *Build) baseOf(path, workingFolder string) string {
	for _, folder := range []string{workingFolder, b.Folder} {
		if _, err := os.Stat(opened(folder, path)); err == nil {
			return folder
		}
	}
	return workingFolder
}

func absolute(folder, path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(folder, path)
}

// opened is the file that a process in a directory opens by a path. The system takes ".." after resolving links. The
// links stay where they make no difference, since an overlay can name the file.
func opened(folder, path string) string {
	named, actual := absolute(folder, path), absolute(resolve(folder), path)
	if resolve(filepath.Dir(named)) == resolve(filepath.Dir(actual)) {
		return named
	}
	return actual
}

// resolve follows the symbolic links in a path, if it exists.
func resolve(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}

// readOverlay reads the user's overlay, and writes it to scratch with absolute paths.
func (b *Build) readOverlay(folder, file, scratch string) error {
	var list struct{ Replace map[string]string }
	err := readJSON(opened(folder, file), &list)
	if err != nil {
		return fmt.Errorf("-overlay=%s: %w", file, err)
	}
	b.Overlay = map[string]string{}
	for path, replacement := range list.Replace { // order-free: it fills a map
		b.Overlay[absolute(folder, path)] = absolute(folder, replacement)
	}
	list.Replace = b.Overlay
	text, err := json.Marshal(list)
	if err != nil {
		return err
	}
	b.overlayFile = filepath.Join(scratch, "picklock-overlay.json")
	return os.WriteFile(b.overlayFile, text, 0o600)
}

// withoutCoverage overrides GOFLAGS, since the cover tool ignores overlays. A later -covermode turns coverage on again.
// The order matters: -coverpkg instruments its packages even without -cover, and clearing it sets -cover.
var withoutCoverage = []string{"-coverpkg=", "-cover=false"}

// plainFlags make a go command see the user's code as the build does, without the instrumentation.
func (b Build) plainFlags() []string {
	return slices.Concat(withoutCoverage, []string{"-overlay=" + b.overlayFile}, b.Flags)
}
