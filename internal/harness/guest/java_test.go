package guest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

func TestJavaProgramsRunAsWithoutTheShim(t *testing.T) {
	launch := prepare(t, File{Path: "testdata/jvm/Parity.java"})
	classes, jar, programs := compilePrograms(t, launch.Args[0])
	arguments := launch.Args
	interfaces := slices.IndexFunc(arguments, func(a string) bool { return strings.HasPrefix(a, "-Xbootclasspath") })
	classpath := slices.Index(arguments, "-cp") + 1
	main := arguments[classpath]
	plain := exec.CommandContext(t.Context(), "java", arguments[interfaces], "-cp", classes+":"+main, "Parity")
	output, err := plain.Output()
	want := strings.Split(strings.TrimSpace(string(output)), "\n")
	if err != nil || len(want) != programs {
		t.Fatalf("without the shim, want %d lines: %v\n%s", programs, err, output)
	}
	for _, c := range []struct{ library, shared string }{{classes, ""}, {classes, "programs"}, {jar, ""}} {
		arguments[classpath], arguments[len(arguments)-1] = c.library+":"+main, c.shared
		outcome := start(t, launch).run(t, "job", "lock", "", 1)
		for _, machine := range []string{"c1", "c2"} {
			if diff := cmp.Diff(want, printed(outcome, machine)); diff != "" {
				t.Errorf("%s differs with %+v (-plain +shim):\n%s", machine, c, diff)
			}
		}
	}
}

// compilePrograms builds them with the JDK's default options, and says how many there are.
func compilePrograms(t *testing.T, java string) (classes, jar string, programs int) {
	t.Helper()
	javac, err := findCompiler(t.Context(), java)
	if err != nil {
		t.Fatal(err)
	}
	sources, _ := filepath.Glob("testdata/jvm/programs/*.java")
	classes, jar, programs = t.TempDir(), filepath.Join(t.TempDir(), "programs.jar"), 58
	root := unpack(t, "java-releases.txtar")
	for _, name := range []string{"Java17.java", "Java21.java", "Java25.java"} {
		sources = append(sources, filepath.Join(root, name))
	}
	args := append([]string{"-J-XX:TieredStopAtLevel=1", "-g", "-encoding", "UTF-8", "-d", classes}, sources...)
	if output, err := exec.CommandContext(t.Context(), javac.path, args...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	archive, err := agentJar(classes) // its manifest has no effect on a class path
	if err != nil || os.WriteFile(jar, archive, 0o600) != nil {
		t.Fatal("cannot write the jar:", err)
	}
	return classes, jar, programs
}

func TestJavaPatchedLibrariesVerify(t *testing.T) {
	s := withMaven(t, "testdata/jvm/Verifier.java")
	s.testTwice(t, "zookeeper", `^\d{3,}\n--\n.*acquire ok`)
}

// Preemption points make a method of 15 KB longer than a short jump can span.
func TestJavaLongMethods(t *testing.T) {
	body := strings.Repeat("n++;\n", 1500)
	path := writeFile(t, "Large.java", fmt.Sprintf(`public class Large implements picklock.Lock {
  static class Loop { int n; int f() { for (;;) { if (n > 2000) return n; %[1]s } } }
  public Large(picklock.Machine m) { System.out.println(m.key().equals("loop") ? new Loop().f() : new Branch().f()); }
  public boolean lock(long wait, Runnable lost) { return true; }
  public void unlock() {}
}
class Branch { int n; int f() { if (n == 0) { %[1]s } return n; } }`, body))
	s := start(t, prepare(t, File{Path: path}))
	s.testTwice(t, "loop", `^3000\n--`)
	s.testTwice(t, "branch", `unsupported .*Branch: .*the method f would have a conditional jump over more than 32 KB`)
}

func TestJavaRetryDuringCloseIsNoSpinLoop(t *testing.T) {
	needLibraries(t)
	l := start(t, prepare(t, File{Path: "testdata/jvm/RetryOnClose.java"})).Locks[0]
	suite := l.Description.Suite()
	stop := suite[slices.IndexFunc(suite, func(s *scenarios.Scenario) bool { return s.Name == "loop-stop" })]
	outcome, err := runner.Finish(t, setupOf((*runner.Locks)(nil).With(l.Entry), l, stop, 1))
	if err != nil {
		t.Fatal(err)
	}
	stopped := slices.ContainsFunc(outcome.Timeline.Events, func(e history.Event) bool { return e.F == history.Return })
	if found, is := outcome.Find(runner.Wanted{}); is || !stopped {
		t.Errorf("violated %q, or no loop has returned:\n%s", found.Property, transcript(outcome))
	}
}

func TestJavaCompilerMessages(t *testing.T) {
	if os.PathSeparator != '/' {
		t.Skip("guests need a Unix system")
	}
	root := writeTree(t, map[string]string{"lib/lombok-1.jar": "", "java": ""})
	for release, supported := range map[string]bool{"1.8.0": false, "21.0.1": false, "25": true, "26-ea": false} {
		script := []byte("#!/bin/sh\necho javac " + release + "; exit 1")
		if err := os.WriteFile(filepath.Join(root, "javac"), script, 0o700); err != nil {
			t.Fatal(err)
		}
		javac, err := findCompiler(t.Context(), filepath.Join(root, "java"))
		if (err == nil) != supported {
			t.Errorf("JDK %s: %v", release, err)
		}
		for classpath, advice := range map[string]string{"/lib/*": "Lombok", "/lib": "libraries go in"} {
			failure, is := errors.AsType[*LoadError](javac.compileFile(t.Context(), "A.java", root, root+classpath))
			if !is || !strings.Contains(failure.Message, advice) {
				t.Errorf("with %s: %v", classpath, failure)
			}
		}
	}
}

// The key is the directory to write to, and the pause outlasts the timeout of the read.
const javaDeployment = `@picklock.Options(servers = 3, serverVersion = "redis 7.0", writable = %q)
public class Deployed implements picklock.Lock {
  final picklock.Machine m;
  public Deployed(picklock.Machine m) { this.m = m; }
  public boolean lock(long wait, Runnable lost) throws Exception {
    new java.io.FileWriter(%q + "/" + m.key() + "/data").close();
    java.io.File.createTempFile("scratch", "");
    try (var s = new java.net.Socket(m.host(), m.port())) {
      s.setSoTimeout(100);
      s.getOutputStream().write("*1\r\n$4\r\nPING\r\n".getBytes());
      System.out.println(m.urls().size() + new String(s.getInputStream().readNBytes(5)));
    }
    return true;
  }
  public void unlock() {}
}`

func TestJavaConfinedAndPaused(t *testing.T) {
	root := writeTree(t, map[string]string{"allowed/data": "real", "other/data": "real"})
	text := fmt.Sprintf(javaDeployment, filepath.Join(root, "allowed"), root)
	s := start(t, prepare(t, File{Path: writeFile(t, "Deployed.java", text)}))
	if d := s.declarations[0]; d.Servers != 3 || d.ServerVersion != "redis 7.0" {
		t.Errorf("declared %+v", d.Lock)
	}
	for _, when := range []string{"before", "after"} {
		got := transcript(s.run(t, "allowed", "lock", "pause c1 for 500ms on c1 "+when+" PING", 1))
		if !strings.HasPrefix(got, "1+PONG\n") || !strings.Contains(got, "0.5s acquire ok") {
			t.Errorf("a pause %s the request gives:\n%s", when, got)
		}
	}
	if s.Launch().Confinement.Warning != "" {
		return
	}
	outcome := s.run(t, "other", "lock", "", 1)
	path := filepath.Join(root, "other/data")
	if data, _ := os.ReadFile(path); string(data) != "real" || !strings.Contains(outcome.Timeline.Unsupported(), path) {
		t.Errorf("the file has %q after:\n%s", data, transcript(outcome))
	}
}
