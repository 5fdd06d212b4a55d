package guest

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/confine"
)

// nodeSimulated is what the programs print that have no counterpart without the shim.
var nodeSimulated = map[string]string{
	"tls":       `^\+PONG\n--`,
	"reconnect": `^\+PONG\n\+PONG\n--`,
	"esm":       `^0\n--`,
	"framework": `^\[ 'c1' \] undefined 1 2\n--`, // two machines at a time need two instances
	"optional":  `^0\n--`,
}

// TestNodePrograms uses the node in PATH. .ci/guests repeats it with the oldest and the newest.
func TestNodePrograms(t *testing.T) {
	archive := unpack(t, "node-programs.txtar")
	t.Chdir(unpack(t, "node-programs.txtar"))
	before := describeFiles(t, ".")
	for _, l := range start(t, prepare(t, File{Path: "job.cjs"})).Locks {
		kind, name, _ := strings.Cut(strings.TrimPrefix(l.Entry.Name, "node/job_"), "_")
		t.Run(kind+"/"+name, func(t *testing.T) {
			want := nodeSimulated[name]
			switch kind {
			case "same", "changes":
				want = "^" + regexp.QuoteMeta(withoutNodeShim(t, archive, "./"+kind+"/"+name+".cjs")) + "--\n"
			case "native":
				if err := confine.Available(); err != nil {
					t.Skip(err)
				}
				want = `unsupported .*data/file`
			}
			first, second := playJob(t, l, "run 100ms", ""), playJob(t, l, "run 100ms", "")
			if want == "" || !regexp.MustCompile(want).MatchString(first) || second != first {
				t.Errorf("want %s twice, got:\n%.2000s\nand:\n%.2000s", want, first, second)
			}
			if after := describeFiles(t, "."); !slices.Equal(before, after) {
				t.Errorf("the real files have changed from %q to %q", before, after)
			}
		})
	}
}

// withoutNodeShim runs a program in a copy of its directory, and returns what it prints.
func withoutNodeShim(t *testing.T, directory, program string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), "node", "--no-warnings", "real.cjs", program)
	command.Dir = t.TempDir()
	if err := os.CopyFS(command.Dir, os.DirFS(directory)); err != nil {
		t.Fatal(err)
	}
	output, err := command.CombinedOutput()
	if err != nil || len(output) == 0 {
		t.Fatalf("without the shim: %v\n%s", err, output)
	}
	return string(output)
}

func describeFiles(t *testing.T, root string) (files []string) {
	t.Helper()
	err := filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			text, _ := os.ReadFile(path) // a directory has none
			files = append(files, fmt.Sprint(path, info.Mode(), info.ModTime(), string(text)))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// withNodeLibraries lets the files of a directory import the libraries of the examples.
func withNodeLibraries(t *testing.T, root string) string {
	t.Helper()
	installed := filepath.Join(needLibraries(t), "node/node_modules")
	if err := os.Symlink(installed, filepath.Join(root, "node_modules")); err != nil {
		t.Fatal(err)
	}
	return root
}

func TestNodeTypeScript(t *testing.T) {
	root := withNodeLibraries(t, unpack(t, "typescript.txtar"))
	const billed = `^7 types are not checked modern\n--\n.*acquire ok(?s:.*)TypeError(?s:.*)src/billing.ts:19\n`
	for file, want := range map[string]string{
		"job.ts": billed, "adapter.cjs": billed, "dist/job.js": `^compiled replaced\n--`,
		"syntax.ts":       `^SyntaxError: Type expected.*syntax.ts:2\)$`,
		"damaged/job.ts":  `damaged/tsconfig.json is not valid JSON`,
		"circular/job.ts": `circular/tsconfig.json extends itself$`,
		"dangling/job.ts": `dangling/tsconfig.json refers to .*/absent/tsconfig.json, which was not found`,
	} {
		launch, err := File{Path: filepath.Join(root, file)}.Prepare(t.Context(), t.TempDir())
		got := fmt.Sprint(err)
		if err == nil {
			got = playJob(t, start(t, launch).Locks[0], "run 100ms", "")
		}
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s: want %s, got:\n%s", file, want, got)
		}
	}
}

var allProjects = flag.Bool("projects", false, "compile every kind of TypeScript project, which takes seconds each")

func TestNodeTypeScriptProjects(t *testing.T) {
	root := withNodeLibraries(t, unpack(t, "tsconfigs.txtar"))
	job, err := os.ReadFile(filepath.Join(root, "job.ts"))
	if err != nil {
		t.Fatal(err)
	}
	// How a class treats its fields shows whose options were used. The defaults are those of TypeScript 7.
	for project, fields := range map[string]string{
		"bare": "defines", "init": "defines", "nodenext": "defines", "next": "assigns", "nest": "assigns",
		"bun": "defines", "vite": "defines", "nx": "defines", "package": "defines",
	} {
		if !*allProjects && project != "next" && project != "vite" && project != "package" {
			continue
		}
		t.Run(project, func(t *testing.T) {
			path := filepath.Join(root, project, "job.ts")
			err := os.CopyFS(filepath.Join(root, project, "src"), os.DirFS(filepath.Join(root, "src")))
			if err := errors.Join(err, os.WriteFile(path, job, 0o600)); err != nil {
				t.Fatal(err)
			}
			got := playJob(t, start(t, prepare(t, File{Path: path})).Locks[0], "run 100ms", "")
			if want := "true abc aliased " + fields + "\n--"; !strings.HasPrefix(got, want) {
				t.Errorf("want %s, got:\n%s", want, got)
			}
		})
	}
}

func TestNodeClientsWithTLS(t *testing.T) {
	root := withNodeLibraries(t, writeTree(t, map[string]string{"job.cjs": `
const { Redis } = require('ioredis'), { createClient } = require('redis');
const job = (connect) => (m) => async () => console.log(await (await connect(m)).ping());
exports.options = { lease: 1000, longest: 1000 };
exports.jobURL = job((m) => new Redis(m.url.replace('redis:', 'rediss:')));
exports.jobOption = job((m) => new Redis({ ...m.server, tls: { servername: 'cache' } }));
exports.jobNodeRedis = job(() => createClient({ url: 'rediss://localhost' }).connect());`}))
	for _, l := range start(t, prepare(t, File{Path: filepath.Join(root, "job.cjs")})).Locks {
		if got := playJob(t, l, "run 100ms", ""); !strings.HasPrefix(got, "PONG\n--") {
			t.Errorf("%s: %s", l.Entry.Name, got)
		}
	}
}
