// Command apichanges prints the incompatible changes between two versions of a module.
//
//	apichanges OLD-DIRECTORY NEW-DIRECTORY
//
// It reads the types from the source. The command apidiff reads them from the compiler's output, and so would build the
// whole old version.
package main

import (
	"fmt"
	"io"
	"log"
	"os"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: apichanges OLD-DIRECTORY NEW-DIRECTORY")
	}
	if err := compare(os.Stdout, os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
}

func compare(w io.Writer, oldDir, newDir string) error {
	before, err := load(oldDir)
	if err != nil {
		return err
	}
	after, err := load(newDir)
	if err != nil {
		return err
	}
	report := apidiff.ModuleChanges(before, after)
	report.Changes = followAliases(report.Changes, before, after)
	return report.TextIncompatible(w, false)
}

func load(dir string) (*apidiff.Module, error) {
	const fromSource = packages.NeedTypes | packages.NeedImports | packages.NeedDeps
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedModule | fromSource},
		"./...")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	if packages.PrintErrors(loaded) > 0 || len(loaded) == 0 {
		return nil, fmt.Errorf("%s has no module that compiles", dir)
	}
	module := &apidiff.Module{Path: loaded[0].Module.Path}
	for _, p := range loaded {
		module.Packages = append(module.Packages, p.Types)
	}
	return module, nil
}
