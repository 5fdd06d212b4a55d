package main

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

//go:embed starters/*.*
var starterFiles embed.FS

// starter is a first test in one language.
type starter struct {
	file, template string
	next           []string // the commands that run it
}

var starters = map[string]starter{
	"go":     {"picklock_test.go", "picklock_test.go.txt", []string{"go mod tidy", "go test"}},
	"java":   {"MyLock.java", "MyLock.java", []string{"picklock run --in MyLock.java"}},
	"node":   {"lock.js", "lock.js", []string{"npm install ioredis", "picklock run --in lock.js"}},
	"python": {"lock.py", "lock.py", []string{"python3 -m pip install redis", "picklock run --in lock.py"}},
}

func newInit() *cobra.Command {
	languages := slices.Sorted(maps.Keys(starters))
	return &cobra.Command{
		Use:       "init " + strings.Join(languages, "|"),
		Short:     "Write a starter test for your own lock",
		Long:      "Init writes a working test of a small lock into the current directory.\nIt overwrites nothing.",
		Example:   "  picklock init python",
		ValidArgs: languages,
		Args:      oneArgument("one language (" + strings.Join(languages, ", ") + ")"),
		RunE: func(cmd *cobra.Command, args []string) error {
			s, known := starters[args[0]]
			if !known {
				return usage("no starter for %q: want %s", args[0], strings.Join(languages, ", "))
			}
			if args[0] == "node" && inESPackage() {
				s.file, s.next = "lock.cjs", []string{s.next[0], "picklock run --in lock.cjs"}
			}
			if err := s.write(); errors.Is(err, fs.ErrExist) {
				return fmt.Errorf("%s exists already; move it, or run this in another directory", s.file)
			} else if err != nil {
				return err
			}
			if args[0] == "go" {
				s.next = append(moduleSetup(), s.next...)
			}
			fmt.Fprintf(cmd.OutOrStdout(), "wrote %s; run it with:\n  %s\n", s.file, strings.Join(s.next, "\n  "))
			return nil
		},
	}
}

func (s starter) write() error {
	template, err := starterFiles.ReadFile("starters/" + s.template)
	if err != nil {
		return internal(err)
	}
	text := strings.Replace(string(template), "--in "+s.template, "--in "+s.file, 1)
	if here, err := build.ImportDir(".", 0); err == nil {
		text = strings.Replace(text, "package lock_test", "package "+here.Name+"_test", 1)
	}
	file, err := os.OpenFile(s.file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

// moduleSetup lists the commands after which the current directory is in a Go module that finds picklock.
func moduleSetup() (commands []string) {
	const module = "github.com/picklock-dev/picklock"
	text, err := os.ReadFile(findAbove("go.mod"))
	if err != nil {
		commands = append(commands, "go mod init example.com/lock")
	}
	if !slices.Contains(strings.Fields(string(text)), module) { // there is no tagged release to download
		commands = append(commands, "go mod edit -require "+module+"@v0.0.0 -replace "+module+"=/path/to/picklock")
	}
	return commands
}

// inESPackage reports whether Node takes a .js file in the current directory for an ES module.
func inESPackage() bool {
	var manifest struct{ Type string }
	text, err := os.ReadFile(findAbove("package.json"))
	return err == nil && json.Unmarshal(text, &manifest) == nil && manifest.Type == "module"
}

// findAbove finds a file in the current directory or the nearest of its parents; "" if there is none.
func findAbove(name string) string {
	directory, _ := os.Getwd()
	for below := ""; directory != below; below, directory = directory, filepath.Dir(directory) {
		if _, err := os.Stat(filepath.Join(directory, name)); err == nil {
			return filepath.Join(directory, name)
		}
	}
	return ""
}
