package guest

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// jdkInternals are the packages that the shim needs. Later JDKs than those of supportedJDK replace the first two.
var jdkInternals = []string{
	"--add-exports=java.base/jdk.internal.org.objectweb.asm=ALL-UNNAMED",
	"--add-exports=java.base/jdk.internal.org.objectweb.asm.tree=ALL-UNNAMED",
	"--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
}

var supportedJDK = regexp.MustCompile(`javac (17|18|19|20|21)\b`)

var jvmOptions = []string{
	"-ea", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xms64m",
	"-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2", // equal identity hashes: the order of hash tables repeats
	"-XX:ActiveProcessorCount=2",                               // as in the other shims
	"-Djava.util.concurrent.ForkJoinPool.common.parallelism=1", // CompletableFuture then starts a thread per task
	"-Djdk.net.hosts.file=/dev/null",                           // no name is looked up outside
	"-Dzookeeper.sasl.client=false", "-Duser.timezone=UTC",
	// Netty's pools would be common to all machines, and never get back the buffers of one that crashes.
	"-Dio.netty.allocator.type=unpooled", "-Dio.netty.recycler.maxCapacityPerThread=0", "-Dio.netty.noUnsafe=true",
	"-Dio.netty.noPreferDirect=true", "-Dio.netty.leakDetection.level=disabled", "-Dio.netty.noKeySetOptimization=true",
	"-Dio.netty.machineId=02:00:00:00:00:02",                      // only in the names of channels
	"-Dio.netty.jfr.enabled=false", "-Dio.lettuce.core.jfr=false", // the flight recorder has threads of its own
}

func launchJava(ctx context.Context, f File, shim string) (Launch, error) {
	javac, err := findCompiler(f.Runtime)
	if err != nil {
		return Launch{}, err
	}
	agent, err := buildAgent(ctx, javac, shim)
	if err != nil {
		return Launch{}, err
	}
	classes := shim + "-user"
	classpath, err := withLibraries(ctx, f, shim+"-classpath", func(libraries string) error {
		return compile(ctx, javac, "-d", classes, "-cp", strings.TrimSuffix(agent+":"+classes+":"+libraries, ":"),
			"-sourcepath", sourcePath(f.Path), f.Path)
	})
	if err != nil {
		return Launch{}, err
	}
	classpath = strings.TrimSuffix(classes+":"+classpath, ":")
	main, err := findClass(classes, strings.TrimSuffix(filepath.Base(f.Path), ".java"))
	return Launch{Args: slices.Concat([]string{f.Runtime}, jvmOptions, jdkInternals, []string{
		"-Xbootclasspath/a:" + agent, "-javaagent:" + agent, "-cp", classpath, "picklock.shim.Main", f.Path, main,
	})}, err
}

// withLibraries returns the class path with which a file compiles. Maven is slow and may be missing, so it is asked
// only if the file needs more than it was given.
func withLibraries(ctx context.Context, f File, scratch string, compile func(libraries string) error) (string, error) {
	libraries := cmp.Or(f.Classpath, os.Getenv("CLASSPATH"))
	failure, pom := compile(libraries), findProject(f.Path)
	if failure == nil || f.Classpath != "" || pom == "" {
		return libraries, failure
	}
	libraries, err := mavenClasspath(ctx, pom, scratch)
	if err != nil {
		if ofMaven, is := errors.AsType[*LoadError](err); is { // the file itself may be at fault
			ofMaven.Detail = failure.(*LoadError).Detail + ofMaven.Detail
		}
		return "", err
	}
	return libraries, compile(libraries)
}

var packageClause = regexp.MustCompile(`(?m)^\s*package\s+([^\s;]+)\s*;`)

// sourcePath is where javac finds the sources that a file uses: the root of its package, or else its directory.
func sourcePath(file string) string {
	directory := filepath.Dir(file)
	text, _ := os.ReadFile(file) // javac reports a file that cannot be read
	if match := packageClause.FindSubmatch(text); match != nil {
		if root, found := strings.CutSuffix(directory, "/"+strings.ReplaceAll(string(match[1]), ".", "/")); found {
			return root + "/"
		}
	}
	return directory
}

// findCompiler finds the javac that belongs to a java.
func findCompiler(java string) (string, error) {
	resolved, _ := filepath.EvalSymlinks(java)
	for _, beside := range []string{resolved, java} {
		if javac, err := exec.LookPath(filepath.Join(filepath.Dir(beside), "javac")); err == nil {
			return javac, nil
		}
	}
	return "", fmt.Errorf("there is no javac beside %s: install a JDK, or name its java with --runtime", java)
}

func compile(ctx context.Context, javac string, args ...string) error {
	// Inline concatenation spares every machine the linking of each call site.
	options := []string{
		"-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-g", "-encoding", "UTF-8", "-XDstringConcat=inline",
	}
	if output, err := exec.CommandContext(ctx, javac, append(options, args...)...).CombinedOutput(); err != nil {
		return &LoadError{"it does not compile; libraries go in --classpath", cmp.Or(string(output), err.Error())}
	}
	return nil
}

// filesBelow lists the files whose names have a suffix, relative to a directory.
func filesBelow(directory, suffix string) (files []string) {
	_ = fs.WalkDir(os.DirFS(directory), ".", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix("/"+path, suffix) {
			files = append(files, path)
		}
		return err
	})
	return files
}

// findClass returns the qualified name of a compiled class.
func findClass(classes, name string) (string, error) {
	found := filesBelow(classes, "/"+name+".class")
	if len(found) == 0 {
		return "", fmt.Errorf("it defines no class %s", name)
	}
	return strings.ReplaceAll(strings.TrimSuffix(found[0], ".class"), "/", "."), nil
}

// buildAgent compiles the shim to a jar. The user's cache keeps that for the same sources and compiler.
func buildAgent(ctx context.Context, javac, shim string) (string, error) {
	version, _ := exec.CommandContext(ctx, javac, "-J-XX:TieredStopAtLevel=1", "-version").CombinedOutput()
	if !supportedJDK.Match(version) {
		return "", fmt.Errorf("picklock needs JDK 17 to 21, and this is %q; name another java with --runtime",
			bytes.TrimSpace(version))
	}
	classes, sum := shim+"-classes", sha256.New()
	args := append([]string{"-d", classes, "-proc:none"}, jdkInternals...)
	sum.Write(version)
	for _, source := range filesBelow(shim, ".java") {
		text, err := os.ReadFile(filepath.Join(shim, source))
		if err != nil {
			return "", err
		}
		sum.Write(text)
		args = append(args, filepath.Join(shim, source))
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = shim
	}
	cached := filepath.Join(cache, "picklock", fmt.Sprintf("shim-%.8x.jar", sum.Sum(nil)))
	if jar, err := zip.OpenReader(cached); err == nil {
		return cached, jar.Close()
	}
	if err := compile(ctx, javac, args...); err != nil {
		return "", err
	}
	jar, err := agentJar(classes)
	if err != nil {
		return "", err
	}
	if os.MkdirAll(filepath.Dir(cached), 0o777) == nil {
		_ = disk.ReplaceText(cached, string(jar)) // without a cache it is compiled each time
	}
	return shim + ".jar", os.WriteFile(shim+".jar", jar, 0o600)
}

func agentJar(classes string) ([]byte, error) {
	var jar bytes.Buffer
	archive := zip.NewWriter(&jar)
	manifest, err := archive.Create("META-INF/MANIFEST.MF")
	if err != nil {
		return nil, err
	}
	_, err = manifest.Write([]byte("Premain-Class: picklock.shim.Agent\nCan-Retransform-Classes: true\n"))
	err = errors.Join(err, archive.AddFS(os.DirFS(classes)), archive.Close())
	return jar.Bytes(), err
}
