package overlay

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// supportedRelease is that of Go with which the rewriting was tested.
const supportedRelease = "go1.27"

// Command returns the go command for the module in the folder module: "test", "-c", "./locks" as verb and arguments
// build a test with machine clocks. An error says why there can be none.
func Command(module, verb string, arguments ...string) (*exec.Cmd, error) {
	folder, err := write(module)
	if err != nil {
		return nil, err
	}
	root := filepath.Join(folder, link)
	overlay := "-overlay=" + filepath.Join(folder, list)
	command := exec.Command(filepath.Join(root, "bin", "go"), append([]string{verb, overlay}, arguments...)...)
	command.Dir = module
	command.Env = append(command.Environ(), "GOROOT="+root, "GOTOOLCHAIN=local")
	if os.Getenv("GOGC") == "" { // the compiler then needs a third less time, and a third more memory
		command.Env = append(command.Env, "GOGC=400")
	}
	return command, nil
}

// CompilerFlags make a Command cheaper. Builds with the same flags share their compiled packages.
func CompilerFlags() []string {
	return []string{"-gcflags=all=-dwarf=false", "-gcflags=github.com/redis/go-redis/v9=-dwarf=false -l"}
}

// Folder is where the overlay of a Command is cached.
func Folder(command *exec.Cmd) string { return filepath.Dir(filepath.Dir(filepath.Dir(command.Path))) }

// Extend adds to the overlay of a Command: paths with the files that replace them, and paths with their new text, which
// is written to scratch.
func Extend(command *exec.Cmd, scratch string, replaced map[string]string, rewritten map[string][]byte) error {
	flag := &command.Args[2]
	var overlay struct{ Replace map[string]string }
	text, err := os.ReadFile(strings.TrimPrefix(*flag, "-overlay="))
	if err := cmp.Or(err, json.Unmarshal(text, &overlay)); err != nil {
		return err
	}
	maps.Copy(overlay.Replace, replaced)
	for i, path := range slices.Sorted(maps.Keys(rewritten)) {
		overlay.Replace[path] = filepath.Join(scratch, fmt.Sprintf("%d.go", i))
		err = cmp.Or(err, os.WriteFile(overlay.Replace[path], rewritten[path], 0o600))
	}
	text, _ = json.Marshal(overlay)
	*flag = "-overlay=" + filepath.Join(scratch, list)
	return cmp.Or(err, os.WriteFile(filepath.Join(scratch, list), text, 0o600))
}

// In the folder of an overlay, beside the sources, are the list for the go command and a link to the Go tree, through
// which the command is called: it lets no file below its cache of modules be replaced, where the toolchains are that it
// has fetched.
const (
	list = "overlay.json"
	link = "go"
)

// write returns the folder of the overlay for the Go release that builds a module. What was written before is found
// again.
func write(module string) (folder string, err error) {
	root, release, err := toolchain(module)
	if err != nil {
		return "", err
	}
	if err := supported(release); err != nil {
		return "", err
	}
	files, err := rewrite(os.DirFS(filepath.Join(root, "src")))
	if err != nil {
		return "", fmt.Errorf("%s cannot be instrumented: %w", release, err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	return store(filepath.Join(cache, "picklock"), root, files)
}

func supported(release string) error {
	if version.Lang(release) == supportedRelease {
		return nil
	}
	return fmt.Errorf("the instrumented build supports %s, not %s", supportedRelease, release)
}

// toolchain finds the Go tree that builds a module. The module may choose the release, so its folder matters.
func toolchain(module string) (root, release string, err error) {
	command := exec.Command("go", "env", "GOROOT", "GOVERSION")
	command.Dir = module
	out, err := command.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return "", "", fmt.Errorf("go env in %s: %s", module, strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return "", "", fmt.Errorf("go env in %s: %w", module, err)
	}
	root, release, _ = strings.Cut(strings.TrimSpace(string(out)), "\n")
	release, _, _ = strings.Cut(release, " ") // experiments follow
	return root, release, nil
}

// store writes an overlay into a folder that is named after its content. The folder gets its name last, so one that has
// it is complete.
func store(cache, root string, files map[string][]byte) (folder string, err error) {
	names := slices.Sorted(maps.Keys(files))
	hash := sha256.New()
	fmt.Fprintln(hash, root)
	for _, name := range names {
		fmt.Fprintln(hash, name, len(files[name]))
		hash.Write(files[name])
	}
	folder = filepath.Join(cache, fmt.Sprintf("clocks-%x", hash.Sum(nil)[:8]))
	if _, err := os.Stat(folder); err == nil {
		return folder, nil
	}
	if err := os.MkdirAll(cache, 0o777); err != nil {
		return "", err
	}
	unfinished, err := os.MkdirTemp(cache, "unfinished-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(unfinished)
	replace := map[string]string{}
	for _, name := range names {
		flat := strings.ReplaceAll(name, "/", "_")
		replace[filepath.Join(folder, link, "src", filepath.FromSlash(name))] = filepath.Join(folder, flat)
		err = cmp.Or(err, os.WriteFile(filepath.Join(unfinished, flat), files[name], 0o666))
	}
	text, _ := json.MarshalIndent(map[string]any{"Replace": replace}, "", "\t")
	err = cmp.Or(err, os.WriteFile(filepath.Join(unfinished, list), text, 0o666),
		os.Symlink(root, filepath.Join(unfinished, link)), os.Chmod(unfinished, 0o755))
	if err != nil {
		return "", err
	}
	if err := os.Rename(unfinished, folder); err != nil {
		if _, missing := os.Stat(folder); missing != nil { // else another process was faster
			return "", err
		}
	}
	return folder, nil
}
