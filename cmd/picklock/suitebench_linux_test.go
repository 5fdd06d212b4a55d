package main

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	counts "github.com/picklock-dev/picklock/internal/base/effort"
)

var beside = flag.String("beside", "", "a checkout of another release, for the ratios of BenchmarkSuite")

// suiteSubject is a starter or an example with its default suite.
type suiteSubject struct {
	name string
	init []string // of a starter
	in   string   // its file, or the example's in the repository
	impl string
}

var suiteSubjects = []suiteSubject{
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
}

// BenchmarkSuite measures whole default suites with one worker. The guests need PICKLOCK_GUEST_EXAMPLES, and -short
// leaves them out.
func BenchmarkSuite(b *testing.B) {
	for _, s := range suiteSubjects {
		if testing.Short() && !s.inGo() {
			continue
		}
		b.Run(s.name, func(b *testing.B) {
			for b.Loop() {
				log := filepath.Join(b.TempDir(), "effort")
				seconds, megabytes := s.cost(b, "../..", log)
				simulations, requests, err := counts.Sum(log)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(seconds, "CPU-s")
				b.ReportMetric(megabytes, "MB")
				b.ReportMetric(float64(simulations), "simulations")
				b.ReportMetric(float64(requests), "requests")
				if *beside != "" {
					other, _ := s.cost(b, *beside, "")
					b.ReportMetric(seconds/other, "ratio")
				}
			}
		})
	}
}

func (s suiteSubject) inGo() bool { return filepath.Ext(s.in) == "" }

// cost runs the suite with the command and the sources of a checkout.
func (s suiteSubject) cost(b *testing.B, checkout, log string) (seconds, megabytes float64) {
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
		return costOf(b, command)
	}
	run := []string{"run", "--jobs", "1", "--in"}
	if s.init != nil {
		picklock("", append([]string{"init"}, s.init...)...)
		return picklock(log, append(run, s.in)...)
	}
	if run = append(run, filepath.Join(checkout, s.in)); s.impl != "" {
		run = append(run, "--impl", s.impl)
	}
	if s.inGo() {
		picklock("", append(run, "--seeds", "1")...) // fills the build cache
	} else {
		run = append(run, "--classpath", filepath.Join(libraries, "maven", "lib", "*"))
	}
	return picklock(log, run...)
}
