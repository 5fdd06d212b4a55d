package summary

import (
	"os"
	"path/filepath"

	"github.com/picklock-dev/picklock/checker/tally"
	"github.com/picklock-dev/picklock/reports/ci"
)

// InRepository makes a position relative to the checkout; zero if it lies outside.
func InRepository(file string, line int) (string, int) {
	if file = repositoryPath(file); file == "" {
		return "", 0
	}
	return file, line
}

// repositoryPath returns a source file's path as annotations need it: relative to the root of the enclosing Git
// checkout, or else to the working directory. It returns "" for a file elsewhere, such as in the module cache.
func repositoryPath(file string) string {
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

// inRepository makes the paths in some applications relative to the checkout.
func inRepository(all []ci.Application) []ci.Application {
	for _, a := range all {
		for i, d := range a.Doubts {
			a.Doubts[i].File, a.Doubts[i].Line = InRepository(d.File, d.Line)
		}
		for _, errors := range [][]tally.Error{a.Calls.Errors, a.Calls.FaultErrors} {
			for i, e := range errors {
				if file := repositoryPath(e.File); file != "" {
					errors[i].File = file
				}
			}
		}
	}
	return all
}
