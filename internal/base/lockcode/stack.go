// Package lockcode tells the code under test from the harness around it, in stacks and goroutine dumps.
package lockcode

import (
	"fmt"
	"path"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
)

const module = "github.com/picklock-dev/picklock"

// clients are the client libraries that locks are built on, as prefixes of function names.
var clients = []string{
	"github.com/redis/go-redis", "github.com/go-redis/redis/", "github.com/go-redis/redis.", "github.com/gomodule/redigo",
	"github.com/redis/rueidis.", "github.com/redis/rueidis/internal", "github.com/valkey-io/valkey-go.",
	"github.com/valkey-io/valkey-go/internal", "github.com/go-zookeeper/zk.", "github.com/samuel/go-zookeeper",
}

// clientAtomics is how go-redis uses sync/atomic. It counts as a part of that client, but reaches no server.
const clientAtomics = "go.uber.org/atomic"

// standardSources is the directory of the standard library, or "." in a build with -trimpath.
var standardSources = func() string {
	entry := reflect.ValueOf(strings.ToUpper).Pointer()
	file, _ := runtime.FuncForPC(entry).FileLine(entry)
	return path.Dir(path.Dir(file))
}()

// patched matches a file of the instrumented standard library. Go's build cache keeps the path that such a file had
// when it was compiled, which may be that of another user's overlay, or of an earlier release's.
var patched = regexp.MustCompile(`/picklock/clocks-[0-9a-f]+/go/src/`)

func isStandard(f runtime.Frame) bool {
	return strings.HasPrefix(f.File, standardSources+"/") || patched.MatchString(f.File) ||
		standardSources == "." && !inTrimmedModule(f.File)
}

// inTrimmedModule reports whether a path of a build with -trimpath is in a module. A module's name needs no dot.
func inTrimmedModule(file string) bool {
	first, _, _ := strings.Cut(file, "/")
	return strings.Contains(first, ".") || strings.Contains(file, "@v") || strings.HasPrefix(file, mainModule+"/")
}

var mainModule = func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Path
	}
	return ""
}()

// lockDirectories hold the project's own code under test.
var lockDirectories = []string{"/examples/", "/impl/", "/internal/tests/programs/"}

func isHarness(f runtime.Frame) bool {
	rest, ours := strings.CutPrefix(f.Function, module)
	isLock := slices.ContainsFunc(lockDirectories, func(prefix string) bool { return strings.HasPrefix(rest, prefix) })
	return ours && !isLock && !strings.HasSuffix(f.File, "_test.go") && !strings.Contains(rest, "/testdata/")
}

// Owns reports whether a frame is in the lock itself, and not in Go, picklock or a client library.
func Owns(f runtime.Frame) bool { return !isStandard(f) && !isHarness(f) && !InClient(f) }

// InClient reports whether a frame is in a client library.
func InClient(f runtime.Frame) bool {
	return hasClientPrefix(f.Function) || strings.HasPrefix(f.Function, clientAtomics)
}

// IsClient reports whether a package belongs to a client library of Redis or ZooKeeper.
func IsClient(importPath string) bool { return hasClientPrefix(importPath + ".") }

func hasClientPrefix(function string) bool {
	return slices.ContainsFunc(clients, func(prefix string) bool { return strings.HasPrefix(function, prefix) })
}

// Caller is the first frame outside the standard library, above the skip frames from the calling function on.
func Caller(skip int) runtime.Frame { return callerBeyond(skip, isStandard) }

// DirectCaller is like Caller, but passes over the runtime alone.
func DirectCaller(skip int) runtime.Frame {
	return callerBeyond(skip, func(f runtime.Frame) bool { return strings.HasPrefix(f.Function, "runtime.") })
}

func callerBeyond(skip int, isPassed func(runtime.Frame) bool) (f runtime.Frame) {
	var callers [8]uintptr
	for frames, more := runtime.CallersFrames(callers[:runtime.Callers(3+skip, callers[:])]), true; more; {
		if f, more = frames.Next(); !isPassed(f) {
			break
		}
	}
	return f
}

// Site is a frame's position as "lock.go:45".
func Site(f runtime.Frame) string { return FileName(f.File) + ":" + strconv.Itoa(f.Line) }

// installed matches up to a package. The Python shim marks any other directory of installed packages with "/./".
var installed = regexp.MustCompile(`.*/(?:node_modules|site-packages|dist-packages|\.)/((?:@[^/]+/)?[^/]+/)`)

// moduleVersion matches the directory of a module in Go's cache.
var moduleVersion = regexp.MustCompile(`@v\d+\.\d+\.\d+[^/]*/`)

// IsInstalled reports whether a file is that of a dependency, which its user does not edit.
func IsInstalled(file string) bool {
	return installed.MatchString(file) || moduleVersion.MatchString(file)
}

// FileName is a file's name, after its package if Python or Node has it installed: many have an index.js.
func FileName(file string) string {
	if match := installed.FindStringSubmatch(file); match != nil && path.Ext(file) != ".go" {
		return match[1] + path.Base(file)
	}
	return path.Base(file)
}

// Stack is the calling goroutine's stack, formatted by Format.
func Stack() string {
	var callers [64]uintptr
	var all []runtime.Frame
	for frames, more := runtime.CallersFrames(callers[:runtime.Callers(2, callers[:])]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		all = append(all, f)
	}
	return Format(all)
}

// Format lists the frames outside Go and picklock. It omits addresses, so the text is the same in every run.
func Format(frames []runtime.Frame) string {
	var b strings.Builder
	for _, f := range frames {
		if !isStandard(f) && !isHarness(f) {
			fmt.Fprintf(&b, "%s\n    %s:%d\n", f.Function, f.File, f.Line)
		}
	}
	return b.String()
}
