package main

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

const noticesFile = "THIRD_PARTY_NOTICES.txt"

// component is code of others that is linked into a binary.
type component struct {
	name  string // with its version
	files fs.FS
}

// components lists the Go distribution and the modules that the build information of the binaries names.
func components(binaries []binary) ([]component, error) {
	root, err := goOutput("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	all := []component{{"Go's standard library " + binaries[0].info.GoVersion, topLevel{os.DirFS(root)}}}
	versions := map[string]string{}
	for _, b := range binaries {
		for _, module := range b.info.Deps {
			versions[module.Path] = cmp.Or(module.Replace, module).Version
		}
	}
	for _, path := range slices.Sorted(maps.Keys(versions)) {
		dir, err := goOutput("list", "-m", "-f", "{{.Dir}}", path)
		if err != nil {
			return nil, err
		}
		all = append(all, component{path + " " + versions[path], os.DirFS(dir)})
	}
	return all, nil
}

// topLevel hides subdirectories. Those of the Go distribution hold the licenses of its tools, which are not linked.
type topLevel struct{ fs.FS }

func (t topLevel) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(t.FS, name)
	return slices.DeleteFunc(entries, fs.DirEntry.IsDir), err
}

func goOutput(args ...string) (string, error) {
	command := exec.Command("go", args...)
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("go %s: %w", strings.Join(args, " "), err)
	}
	return string(bytes.TrimSpace(out)), nil
}

// legalFile matches the path of a license or notice. Modules also have them in subdirectories, for code that they have
// copied.
var legalFile = regexp.MustCompile(
	`(?i)(^|/)((licen[cs]e|copying|notice|patents)([-_][^/.]*)?(\.(txt|md))?|licenses/[^/]+)$`)

// notices joins the license files of the components. One without any is an error.
func notices(all []component) ([]byte, error) {
	text := []byte("The picklock command contains the following software, under these terms.\n")
	for _, c := range all {
		before := len(text)
		err := fs.WalkDir(c.files, ".", func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && entry.Name() == "testdata":
				return fs.SkipDir
			case entry.IsDir() || !legalFile.MatchString(path):
				return nil
			}
			terms, err := fs.ReadFile(c.files, path)
			text = fmt.Appendf(text, "\n==== %s: %s\n\n%s\n", c.name, path, bytes.TrimRight(terms, "\r\n"))
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		} else if len(text) == before {
			return nil, fmt.Errorf("%s has no license file, so it cannot be distributed", c.name)
		}
	}
	return text, nil
}
