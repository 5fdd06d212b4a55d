package starter

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// nodePackage is the part of a package.json that decides which files init writes.
type nodePackage struct {
	Type                          string
	Scripts                       struct{ Test string }
	Dependencies, DevDependencies map[string]string
}

// nearestNodePackage is empty if there is none. npm reports one that is damaged.
func nearestNodePackage() (p nodePackage) {
	text, _ := os.ReadFile(findAbove("package.json"))
	_ = json.Unmarshal([]byte(strings.TrimPrefix(string(text), "\uFEFF")), &p)
	return p
}

// runner is "vitest", "jest" or "". The test script decides in a project that has both.
func (p nodePackage) runner() string {
	installed := ""
	for _, name := range []string{"vitest", "jest"} {
		if strings.Contains(p.Scripts.Test, name) {
			return name
		}
		if p.Dependencies[name] != "" || p.DevDependencies[name] != "" {
			installed = cmp.Or(installed, name)
		}
	}
	return installed
}

func nodeStarterOf(subject string) starter {
	project, name := nearestNodePackage(), subject+".js"
	if project.Type == "module" {
		name = subject + ".cjs"
	}
	renames := []string{"lock.js", name, "job.js", name, "test('lock'", "test('" + subject + "'"}
	command := "picklock"
	if findAbove(filepath.Join("node_modules", ".bin", command)) != "" { // which is not in PATH
		command = "npx picklock"
	}
	test, other := starterFile{template: "lock.test.mjs", path: subject + ".test.mjs", renames: renames}, "node --test"
	if runner := project.runner(); runner != "" {
		test, other = project.runnerTest(subject), "npx "+strings.Replace(runner, "vitest", "vitest run", 1)
		test.renames = append(test.renames, renames...)
	}
	return starter{
		lock:    starterFile{template: subject + ".js", path: name, renames: renames},
		runners: []starterFile{test},
		next:    []string{"npm install ioredis", command + " run --in " + name + "    # or: " + other},
	}
}

// runnerTest is named like the project's other tests, so that the runner's configuration finds it.
func (p nodePackage) runnerTest(subject string) starterFile {
	directory, suffix := nodeTestLayout()
	test := starterFile{template: "vitest.test.mjs", path: filepath.Join(directory, subject+suffix)}
	if directory != "" {
		test.renames = []string{"'.')", "'..')"}
	}
	if p.runner() == "jest" {
		test.renames = append(test.renames, "import { expect, test } from 'vitest';\n", "")
		if filepath.Ext(suffix) == ".js" && p.Type != "module" {
			test.renames = append(test.renames, "import {", "const {", "} from '", "} = require('", "';\n", "');\n")
		}
	}
	return test
}

var nodeTestSuffix = regexp.MustCompile(`\.(test|spec)\.m?[jt]s$`)

// nodeTestLayout gives the top directory and the suffix of the first test below the current directory.
func nodeTestLayout() (directory, suffix string) {
	_ = filepath.WalkDir(".", func(path string, entry fs.DirEntry, _ error) error {
		if path == "." {
			return nil
		}
		others := []string{"node_modules", "dist", "build", "e2e"}
		if entry.IsDir() && (entry.Name()[0] == '.' || slices.Contains(others, entry.Name())) {
			return fs.SkipDir
		}
		if suffix = nodeTestSuffix.FindString(path); suffix == "" {
			return nil
		}
		if top, _, isBelow := strings.Cut(filepath.ToSlash(path), "/"); isBelow {
			directory = top
		}
		return fs.SkipAll
	})
	return directory, cmp.Or(suffix, ".test.js")
}
