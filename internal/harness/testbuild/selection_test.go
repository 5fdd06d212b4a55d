package testbuild

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/harness/overlay"
)

func TestSelectLock(t *testing.T) {
	const client = "github.com/redis/rueidis"
	var packages []listed
	var want []string
	for _, p := range []struct {
		module, suffix, imports string
		releases, selected      bool
	}{
		{module: client, imports: "sync", releases: true},
		{module: client, suffix: "/recipe", imports: client, selected: true},
		{module: "server", imports: "sync", releases: true},
		{module: Module, imports: "server " + client},
		{module: "go.uber.org/atomic"},
		{module: "pool", imports: "sync", releases: true}, // only the logger uses it
		{module: "logger", imports: "sync pool go.uber.org/atomic"},
		{module: "pure"},
		{module: "keyed", releases: true, selected: true},
		{module: "agnostic", suffix: "/internal", imports: "keyed", selected: true},
		{module: "agnostic", imports: "agnostic/internal", releases: true, selected: true},
		{module: "split", imports: "logger pure", selected: true},
		{module: "split", suffix: "/driver", imports: client, selected: true},
		{module: "wrapper", imports: "split split/driver " + client + "/recipe", selected: true},
		{module: "main", imports: "wrapper agnostic server " + client + " " + Module, selected: true},
	} {
		next := listed{
			Dir:        "../locktest/testdata/imported/turnstile",
			ImportPath: p.module + p.suffix, Imports: strings.Fields(p.imports),
			Module: &overlay.Module{Path: p.module, Main: p.module == "main"},
		}
		if p.releases {
			next.GoFiles = []string{"turnstile.go"}
		}
		if p.selected {
			want = append(want, next.ImportPath)
		}
		packages = append(packages, next)
	}
	selected, skipped := selectLock(packages)
	var got []string
	for _, p := range selected {
		got = append(got, p.ImportPath)
	}
	if !slices.Equal(got, want) || !slices.Equal(skipped, []string{"logger"}) {
		t.Errorf("selected %q and skipped %q; want %q and the logger", got, skipped, want)
	}
}
