package guest

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// execPlugin can print a project's whole class path, with its output directories.
const execPlugin = "org.codehaus.mojo:exec-maven-plugin:3.6.4:exec"

// findProject returns the nearest pom.xml above a file; "" if there is none.
func findProject(file string) string {
	for directory := filepath.Dir(file); ; directory = filepath.Dir(directory) {
		pom := filepath.Join(directory, "pom.xml")
		if _, err := os.Stat(pom); err == nil {
			return pom
		} else if directory == filepath.Dir(directory) {
			return ""
		}
	}
}

// mavenClasspath has Maven compile a project, and returns the class path of its tests. It writes the file scratch.
func mavenClasspath(ctx context.Context, pom, scratch string) (string, error) {
	maven, err := exec.LookPath(filepath.Join(filepath.Dir(pom), "mvnw"))
	if err != nil {
		maven = "mvn"
	}
	command := exec.CommandContext(ctx, maven, "--batch-mode", "--quiet", "--non-recursive", "compile", execPlugin,
		"-Dexec.executable=echo", "-Dexec.args=%classpath", "-Dexec.classpathScope=test", "-Dexec.outputFile="+scratch)
	command.Dir = filepath.Dir(pom)
	if output, err := command.CombinedOutput(); err != nil {
		return "", &LoadError{
			"Maven gives no class path for " + pom + "; fix that, or name the libraries with --classpath",
			cmp.Or(string(output), err.Error()),
		}
	}
	classpath, err := os.ReadFile(scratch)
	return strings.TrimSpace(string(classpath)), err
}
