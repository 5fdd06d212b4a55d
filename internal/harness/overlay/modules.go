package overlay

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Module is a module as go list describes it. A vendored one has no Dir.
type Module struct {
	Path, Version, GoVersion string
	Dir, GoMod               string
	Main                     bool
	Replace                  *struct{ Version string }
}

// IsLocal reports whether the module is in the workspace or replaced by a directory.
func (m *Module) IsLocal() bool { return m.Main || m.Replace != nil && m.Replace.Version == "" }

// Rewriting is the new text of some files, with the modules that they belong to.
type Rewriting struct {
	Files   map[string][]byte // by path
	Modules []*Module
	GoMod   string // of the main module, or what -modfile names
}

// OutsideCache returns the files for Extend, given the user's own overlay. The go command allows no overlay in the
// module cache. So the overlay also has a go.mod or go.work that replaces each rewritten module of the cache by the
// same directory, reached through a symbolic link. Nothing is copied, and a path in a stack leads to the original.
func (r Rewriting) OutsideCache(command *exec.Cmd, replaced map[string]string) (map[string][]byte, error) {
	cached := map[string]*Module{}
	for _, m := range r.Modules {
		if !m.IsLocal() && m.Dir != "" {
			cached[m.Path] = m
		}
	}
	if len(cached) == 0 {
		return r.Files, nil
	}
	env, err := goOutput(command, "env", "GOMODCACHE", "GOWORK")
	if err != nil {
		return nil, err
	}
	cache, workspace, _ := strings.Cut(strings.TrimSpace(string(env)), "\n")
	linked, err := linkCache(Folder(command), cache)
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for path, text := range r.Files { // order-free: it fills a map
		files[linked(path)] = text
	}
	// An -overlay in GOFLAGS can be relative to another folder. go work has no such flag.
	manifest, arguments := r.GoMod, []string{"mod", "edit", "-print", "-overlay="}
	if workspace != "" && workspace != "off" {
		manifest, arguments = workspace, []string{"work", "edit", "-print"}
	}
	var directives []byte      // go work edit -replace would take the "@" in a directory for a version
	for _, m := range cached { // order-free: each replacement stands alone
		arguments = append(arguments, "-dropreplace="+m.Path+"@"+m.Version)
		directives = fmt.Appendf(directives, "\nreplace %s %s => %q\n", m.Path, m.Version, linked(m.Dir))
		// A replacement needs a go.mod. That of a library from before modules is not in its directory.
		files[filepath.Join(linked(m.Dir), "go.mod")], err = os.ReadFile(m.GoMod)
		if err != nil {
			return nil, err
		}
	}
	text, err := goOutput(command, append(arguments, cmp.Or(replaced[manifest], manifest))...)
	files[manifest] = append(text, directives...)
	return files, err
}

// linkCache makes a link to the module cache in a folder. linked gives a path in the cache by way of that link, and
// any other as it is. The link's name is stable, since Go's build cache is keyed by directory.
func linkCache(folder, cache string) (linked func(path string) string, err error) {
	sum := sha256.Sum256([]byte(cache))
	name := filepath.Join(folder, fmt.Sprintf("mod-%x", sum[:4]))
	if err := os.Symlink(cache, name); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	return func(path string) string {
		if inside, err := filepath.Rel(cache, path); err == nil && filepath.IsLocal(inside) {
			return filepath.Join(name, inside)
		}
		return path
	}, nil
}

// goOutput runs the go command of a Command with other arguments.
func goOutput(like *exec.Cmd, arguments ...string) ([]byte, error) {
	var messages strings.Builder
	command := exec.Command(like.Path, arguments...)
	command.Dir, command.Env, command.Stderr = like.Dir, like.Env, &messages
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w: %s", arguments[0], err, strings.TrimSpace(messages.String()))
	}
	return out, nil
}
