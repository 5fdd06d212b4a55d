package main

import (
	"io"
	"path/filepath"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/source"
	"github.com/picklock-dev/picklock/reports"
	"github.com/picklock-dev/picklock/reports/index"
)

// originOf describes the run in a folder. indexed is the directory whose index lists it, or "".
func originOf(in *source.LockSource, folder, indexed string) reports.Origin {
	origin := reports.Origin{Command: in.Again("replay", folder)}
	if indexed != "" {
		origin.Listing = filepath.Join(indexed, index.Name(indexed))
	}
	return origin
}

func writePagePaths(out io.Writer, folder string) {
	for _, line := range reports.PageLines(folder) {
		cli.WriteLine(out, "", line)
	}
}
