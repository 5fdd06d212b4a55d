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
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/disk"
)

// exportUnsafe opens the one internal package of the JDK that the shim needs.
const exportUnsafe = "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED"

var jvmOptions = []string{
	"-ea", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
	// Most machines end before a collection, and none is needed to load the libraries. -Xmx overrides the limit.
	"-Xms256m", "-Xmn128m", "-XX:MetaspaceSize=128m", "-XX:ErgoHeapSizeLimit=2g",
	"-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=2", // equal identity hashes: the order of hash tables repeats
	"-XX:ActiveProcessorCount=2",                               // as in the other shims
	"-Djava.util.concurrent.ForkJoinPool.common.parallelism=1", // CompletableFuture then starts a thread per task
	"-Djdk.net.hosts.file=/dev/null",                           // no name is looked up outside
	"-Dzookeeper.sasl.client=false", "-Duser.timezone=UTC", exportUnsafe,
	"--sun-misc-unsafe-memory-access=allow", // or only the first machine to use it would print a warning
	// Netty's pools would be common to all machines, and never get back the buffers of one that crashes.
	"-Dio.netty.allocator.type=unpooled", "-Dio.netty.recycler.maxCapacityPerThread=0", "-Dio.netty.noUnsafe=true",
	"-Dio.netty.noPreferDirect=true", "-Dio.netty.leakDetection.level=disabled", "-Dio.netty.noKeySetOptimization=true",
	"-Dio.netty.machineId=02:00:00:00:00:02",                      // only in the names of channels
	"-Dio.netty.jfr.enabled=false", "-Dio.lettuce.core.jfr=false", // the flight recorder has threads of its own
}

// platformOptions are those that only some JVMs accept.
func platformOptions() []string {
	if runtime.GOOS == "linux" {
		return []string{"-XX:+UseTransparentHugePages"}
	}
	return nil
}

func launchJava(ctx context.Context, f File, shim string) (Launch, error) {
	javac, err := findCompiler(ctx, f.Runtime)
	if err != nil {
		return Launch{}, err
	}
	agent, err := buildAgent(ctx, javac, shim)
	if err != nil {
		return Launch{}, err
	}
	classes := shim + "-user"
	classpath, err := withLibraries(ctx, f, shim+"-classpath", func(libraries string) error {
		return javac.compileFile(ctx, f.Path, classes, strings.TrimSuffix(agent+":"+classes+":"+libraries, ":"))
	})
	if err != nil {
		return Launch{}, err
	}
	classpath = strings.TrimSuffix(classes+":"+classpath, ":")
	main, err := findClass(classes, strings.TrimSuffix(filepath.Base(f.Path), ".java"))
	return Launch{Args: slices.Concat([]string{f.Runtime}, jvmOptions, platformOptions(), []string{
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
func buildAgent(ctx context.Context, javac compiler, shim string) (string, error) {
	classes, sum := shim+"-classes", sha256.New()
	args := []string{"-d", classes, "-proc:none", exportUnsafe}
	sum.Write(javac.version)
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
	if err := javac.compile(ctx, args...); err != nil {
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
