package main

import (
	"cmp"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	counts "github.com/picklock-dev/picklock/scenarios/effort"
)

var beside = flag.String("beside", "", "a checkout of another release, for the ratios of the benchmarks")

// suiteSubject is a starter or an example with its default suite.
type suiteSubject struct {
	name string
	init []string // of a starter
	in   string   // its file, or the example's in the repository
	impl string

	classpath string // if not the jars of examples/guests/maven
	finds     bool   // a defect, so the command exits with 1
	// project writes a passing Python project, with job.py and requirements.txt.
	project func(b *testing.B, directory string)
}

var suiteSubjects = []suiteSubject{
	{name: "built-in"},
	{name: "go-lock", in: "examples/textbook"},
	{name: "python-lock", init: []string{"python"}, in: "lock.py"},
	{name: "node-lock", init: []string{"node"}, in: "lock.js"},
	{name: "java-lock", init: []string{"java"}, in: "MyLock.java"},
	{name: "go-job", in: "examples/jobs", impl: "TestSkipIfTaken"},
	{name: "python-job", init: []string{"python", "--job"}, in: "job.py"},
	{name: "node-job", init: []string{"node", "--job"}, in: "job.js"},
	{name: "java-job", init: []string{"java", "--job"}, in: "MyJob.java"},
	{name: "spring", in: "examples/guests/maven/SpringLocks.java", impl: "java/Polling"},
	{name: "redisson", in: "examples/guests/maven/RedissonLocks.java", impl: "java/Watched"},
	{
		name: "curator", in: "examples/guests/java/Curator.java", impl: "java/Listening", finds: true,
		classpath: "/usr/share/java/slf4j-nop.jar:/usr/share/java/curator-recipes.jar",
	},
	{name: "handler", in: "job.py", project: tutorialHandler},
	{name: "django", in: "job.py", project: repairedProject("django-celery", "billing/tasks.py",
		`lock("billing"`, `lock("billing", timeout=60`)},
	{name: "fastapi", in: "job.py", project: repairedProject("fastapi", "reports/main.py",
		"client.delete(lock.name)", "lock.release()")},
}

// BenchmarkSuite measures whole default suites with one worker. The guests need PICKLOCK_GUEST_EXAMPLES, and the
// Python projects install their requirements with pip. -short leaves out these and the built-in locks.
func BenchmarkSuite(b *testing.B) {
	for _, s := range suiteSubjects {
		if testing.Short() && !s.inGo() {
			continue
		}
		b.Run(s.name, func(b *testing.B) {
			project := s.install(b)
			for b.Loop() {
				log := filepath.Join(b.TempDir(), "effort")
				seconds, megabytes := s.cost(b, "../..", project, log)
				total, err := counts.Sum(log)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(seconds, "CPU-s")
				b.ReportMetric(megabytes, "MB")
				b.ReportMetric(float64(total.Simulations), "simulations")
				b.ReportMetric(float64(total.Requests), "requests")
				if *beside != "" {
					otherSeconds, otherMegabytes := s.cost(b, *beside, project, "")
					b.ReportMetric(seconds/otherSeconds, "ratio")
					b.ReportMetric(otherMegabytes, "MB-beside")
				}
			}
		})
	}
}

// BenchmarkStuck compares the suite of a lock that gets stuck in most scenarios with that of one that passes.
func BenchmarkStuck(b *testing.B) {
	const in = "cmd/picklock/testdata/stuck"
	for b.Loop() {
		passing, _ := suiteSubject{in: in, impl: "TestPassing"}.cost(b, "../..", "", "")
		seconds, megabytes := suiteSubject{in: in, impl: "TestPolling", finds: true}.cost(b, "../..", "", "")
		b.ReportMetric(seconds, "CPU-s")
		b.ReportMetric(megabytes, "MB")
		b.ReportMetric(seconds/passing, "ratio")
	}
}

func (s suiteSubject) inGo() bool { return s.in != "" && filepath.Ext(s.in) == "" }

// cost runs the suite with the command and the sources of a checkout.
func (s suiteSubject) cost(b *testing.B, checkout, project, log string) (seconds, megabytes float64) {
	b.Helper()
	directory, libraries := b.TempDir(), os.Getenv("PICKLOCK_GUEST_EXAMPLES")
	checkout, err := filepath.Abs(checkout)
	if err == nil {
		err = os.Symlink(filepath.Join(libraries, "node", "node_modules"), filepath.Join(directory, "node_modules"))
	}
	if err != nil {
		b.Fatal(err)
	}
	program := filepath.Join(directory, "picklock")
	costOf(b, exec.Command("go", "-C", checkout, "build", "-o", program, "./cmd/picklock"))
	picklock := func(log string, args ...string) (seconds, megabytes float64) {
		command := exec.Command(program, args...)
		command.Dir, command.Env = directory, append(os.Environ(), counts.Variable+"="+log)
		if project != "" { // in place of the wheel
			command.Env = append(command.Env, "PYTHONPATH="+filepath.Join(checkout, "internal/release/python"))
		}
		if s.finds {
			return costWithStatus(b, command, 1)
		}
		return costOf(b, command)
	}
	run := []string{"run", "--jobs", "1", "--in"}
	switch {
	case s.in == "":
		return picklock(log, "run", "--jobs", "1")
	case project != "":
		return picklock(log, append(run, filepath.Join(project, s.in), "--runtime", project+"/.venv/bin/python")...)
	case s.init != nil:
		picklock("", append([]string{"init"}, s.init...)...)
		return picklock(log, append(run, s.in)...)
	}
	if run = append(run, filepath.Join(checkout, s.in)); s.impl != "" {
		run = append(run, "--impl", s.impl)
	}
	if s.inGo() {
		picklock("", append(run, "--seeds", "1")...) // fills the build cache
	} else {
		run = append(run, "--classpath", cmp.Or(s.classpath, filepath.Join(libraries, "maven", "lib", "*")))
	}
	return picklock(log, run...)
}
