package starter

import (
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

//go:embed templates/*.*
var starterFiles embed.FS

// starter is a first test in one language.
type starter struct {
	lock starterFile
	// runners make the language's own test runner run the lock. The user may have files of those names.
	runners   []starterFile
	next      []string // the commands that run it
	hasBlanks bool     // which the user must fill in first
}

// starterFile is a template, and where it goes. The pairs of renames apply to its text.
type starterFile struct {
	template, path string
	renames        []string
	text           string // in place of a template
}

var starters = map[string]func() starter{
	"go": goStarter, "java": javaStarter, "node": nodeStarter, "python": pythonStarter,
}

// jobStarters test the application's function that takes a lock.
var jobStarters = map[string]func() starter{
	"go":     func() starter { return goStarterOf("job_test.go.txt", "picklock_job_test.go") },
	"java":   func() starter { return javaStarterOf("Job") },
	"node":   func() starter { return nodeStarterOf("job") },
	"python": func() starter { return pythonStarterOf("job") },
}

func goStarter() starter { return goStarterOf("picklock_test.go.txt", "picklock_test.go") }

func goStarterOf(template, path string) starter {
	lock := starterFile{template: template, path: path}
	if here, err := build.ImportDir(".", 0); err == nil {
		lock.renames = []string{"package lock_test", "package " + here.Name + "_test"}
	}
	return starter{lock: lock, next: append(moduleSetup(), "go mod tidy", "go test")}
}

func pythonStarter() starter { return pythonStarterOf("lock") }
func javaStarter() starter   { return javaStarterOf("Lock") }
func nodeStarter() starter   { return nodeStarterOf("lock") }

func pythonStarterOf(subject string) starter {
	name := subject + ".py"
	renames := []string{"lock.py", name, "test_lock", "test_" + subject}
	return starter{
		lock:    starterFile{template: name, path: name},
		runners: []starterFile{{template: "test_lock.py", path: "test_" + name, renames: renames}},
		next:    []string{"python3 -m pip install redis pytest", "picklock run --in " + name + "    # or: python3 -m pytest"},
	}
}

// javaStarterOf keeps the lock out of the project's source directories, since only picklock can compile it.
func javaStarterOf(subject string) starter {
	name, test := "My"+subject+".java", "Picklock"+strings.TrimSuffix(subject, "Lock")+"Test"
	s := starter{lock: starterFile{template: name, path: name}}
	project := cmp.Or(findAbove("pom.xml"), findAbove("build.gradle"), findAbove("build.gradle.kts"))
	root, below, other := ".", ".", "mvn test"
	if here, _ := os.Getwd(); project == "" {
		s.runners = []starterFile{{template: "pom.xml", path: "pom.xml"}}
	} else {
		root, _ = filepath.Rel(here, filepath.Dir(project))
		below, _ = filepath.Rel(filepath.Dir(project), here)
		other = "the project's tests, with JUnit 5 or later"
	}
	lock, _ := json.Marshal(filepath.Join(below, s.lock.path)) // a string literal of Java too
	s.runners = append(s.runners, starterFile{
		template: "PicklockTest.java", path: filepath.Join(root, "src/test/java", test+".java"),
		renames: []string{`"MyLock.java"`, string(lock), "MyLock.java", name, "PicklockTest", test},
	})
	s.next = []string{"picklock run --in " + name + "    # or: " + other}
	return s
}

// NewInit makes the command init.
func NewInit() *cobra.Command {
	languages := slices.Sorted(maps.Keys(starters))
	var job bool
	var runtime string
	cmd := &cobra.Command{
		Use:   "init " + strings.Join(languages, "|") + "|FILE:FUNCTION",
		Short: "Write a starter test for your own lock or job",
		Long: "Init writes a small lock into the current directory, and a test that runs the\n" +
			"suite on it with go test, pytest, node --test, Vitest, Jest or JUnit.\n" +
			"It overwrites nothing.\n" +
			"With --job it writes a job instead: a function that does its work under a lock.\n\n" +
			"FILE:FUNCTION or FILE:CLASS.METHOD names a job of your own. A Python function is\n" +
			"run in the simulator, to find its lock and its work and draft its test. For\n" +
			"Node, Go and Java, the test has places to fill in.",
		Example:   "  picklock init python\n  picklock init node --job\n  picklock init app/tasks.py:sync_orders",
		ValidArgs: languages,
		Args:      cli.OneArgument("one language (" + strings.Join(languages, ", ") + ") or FILE:FUNCTION"),
		RunE: func(cmd *cobra.Command, args []string) error {
			choose, known := starters[args[0]]
			if runtime != "" && !strings.Contains(args[0], ".py:") {
				return cli.Usage("--runtime needs a Python function, such as app/tasks.py:nightly")
			}
			if strings.ContainsAny(args[0], ".:") {
				return initFunction(cmd, args[0], runtime)
			} else if !known {
				return cli.Usage("no starter for %q: want %s", args[0], strings.Join(languages, ", "))
			}
			if job {
				choose = jobStarters[args[0]]
			}
			return choose().write(cmd.OutOrStdout())
		},
	}
	cmd.Flags().BoolVar(&job, "job", false, "write a job that uses a lock, instead of a lock")
	cmd.Flags().StringVar(&runtime, "runtime", "", "the `program` that runs a Python function, if not python3")
	return cmd
}

func (s starter) write(out io.Writer) error {
	if err := s.lock.write(); errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists already; move it, or run this in another directory", s.lock.path)
	} else if err != nil {
		return err
	}
	written := []string{s.lock.path}
	for _, f := range s.runners {
		if err := f.write(); errors.Is(err, fs.ErrExist) {
			fmt.Fprintf(out, "%s exists already, and is left as it is\n", f.path)
		} else if err != nil {
			for _, path := range written {
				_ = os.Remove(path) // or the next attempt would refuse
			}
			return err
		} else {
			written = append(written, f.path)
		}
	}
	first := ""
	if s.hasBlanks {
		first = "complete each FILL IN, and "
	}
	fmt.Fprintf(out, "wrote %s; %srun it with:\n  %s\n", quantity.List(written), first, strings.Join(s.next, "\n  "))
	return nil
}

func (f starterFile) write() error {
	template, err := starterFiles.ReadFile("templates/" + f.template)
	if f.text != "" {
		template = []byte(f.text)
	} else if err != nil {
		return cli.Internal(err)
	}
	if err := os.MkdirAll(filepath.Dir(f.path), 0o777); err != nil {
		return err
	}
	return disk.CreateFile(f.path, disk.Text(strings.NewReplacer(f.renames...).Replace(string(template))))
}

// moduleSetup lists the commands after which the current directory is in a Go module that finds picklock.
func moduleSetup() (commands []string) {
	const module = "github.com/picklock-dev/picklock"
	text, err := os.ReadFile(findAbove("go.mod"))
	if err != nil {
		commands = append(commands, "go mod init example.com/lock")
	}
	if !slices.Contains(strings.Fields(string(text)), module) { // there is no tagged release to download
		commands = append(commands, "go mod edit -replace "+module+"=CLONE  # its path, or HOST/TEAM/picklock.git@main")
	}
	return commands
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
