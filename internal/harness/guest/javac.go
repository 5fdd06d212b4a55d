package guest

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The shim hooks private methods of the JDK, which any release may change.
const supportedJDK = "25"

// compiler is the javac of a supported JDK.
type compiler struct {
	path    string
	version []byte // as it prints that
}

var javacRelease = regexp.MustCompile(`javac (\d+)`)

// findCompiler finds the javac that belongs to a java.
func findCompiler(ctx context.Context, java string) (c compiler, err error) {
	resolved, _ := filepath.EvalSymlinks(java)
	if c.path, err = exec.LookPath(filepath.Join(filepath.Dir(resolved), "javac")); err != nil {
		c.path, err = exec.LookPath(filepath.Join(filepath.Dir(java), "javac"))
	}
	if err != nil {
		return c, fmt.Errorf("there is no javac beside %s: install a JDK, or name its java with --runtime", java)
	}
	c.version, _ = exec.CommandContext(ctx, c.path, "-J-XX:TieredStopAtLevel=1", "-version").CombinedOutput()
	if match := javacRelease.FindSubmatch(c.version); match == nil || string(match[1]) != supportedJDK {
		return c, fmt.Errorf("picklock needs JDK %s, and this is %q; name another java with --runtime",
			supportedJDK, bytes.TrimSpace(c.version))
	}
	return c, nil
}

func (c compiler) compile(ctx context.Context, args ...string) error {
	// Inline concatenation spares every machine the linking of each call site.
	options := []string{
		"-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-g", "-encoding", "UTF-8", "-XDstringConcat=inline",
	}
	if output, err := exec.CommandContext(ctx, c.path, append(options, args...)...).CombinedOutput(); err != nil {
		return &LoadError{"it does not compile; libraries go in --classpath", cmp.Or(string(output), err.Error())}
	}
	return nil
}

// compileFile compiles the user's file, and the sources beside it that it uses.
func (c compiler) compileFile(ctx context.Context, file, classes, classpath string) error {
	// Without -proc, javac does not run annotation processors such as Lombok.
	err := c.compile(ctx, "-proc:full", "-d", classes, "-cp", classpath, "-sourcepath", sourcePath(file), file)
	if failure, is := errors.AsType[*LoadError](err); is && slices.ContainsFunc(filepath.SplitList(classpath), hasLombok) {
		failure.Message = "it does not compile; Lombok is applied to this file only, so build other sources that need " +
			"it first, and put their classes in --classpath"
	}
	return err
}

// hasLombok takes an entry of a class path, which may be a wildcard.
func hasLombok(entry string) bool {
	jars, _ := filepath.Glob(entry) // a malformed pattern matches nothing
	return slices.ContainsFunc(jars, func(jar string) bool { return strings.HasPrefix(filepath.Base(jar), "lombok") })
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
