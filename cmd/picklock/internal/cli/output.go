package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// InRepository makes a position relative to the checkout; zero if it lies outside.
func InRepository(file string, line int) (string, int) {
	if file = RepositoryPath(file); file == "" {
		return "", 0
	}
	return file, line
}

// RepositoryPath returns a source file's path as annotations need it: relative to the root of the enclosing Git
// checkout, or else to the working directory. It returns "" for a file elsewhere, such as in the module cache.
func RepositoryPath(file string) string {
	root, err := os.Getwd()
	if err != nil {
		return ""
	}
	for dir := root; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
			root = dir
			break
		}
	}
	relative, err := filepath.Rel(root, file)
	if err != nil || !filepath.IsLocal(relative) {
		return ""
	}
	return filepath.ToSlash(relative)
}

// WriteLine writes one line of a text that may have words of others in it.
func WriteLine(w io.Writer, before, text string) {
	fmt.Fprintf(w, "%s%s\n", before, visible.Line(text))
}

// ProgramName is what the user typed to get here.
func ProgramName() string {
	if len(os.Args) > 0 {
		if name := strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe"); name != "" && name != "." {
			return name
		}
	}
	return "picklock"
}
