package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/search"
)

// inputFlags name a file or a directory that the command reads, as its arguments can.
var inputFlags = []string{"against", "baseline", "faults", "in", "profile", "trace"}

// readInDirectory are the files that commands read in the directory of a run, a campaign or a Go package.
var readInDirectory = []string{
	HistoryFile, TraceFile, VerdictFile, search.ReplayFile, scenarios.ScenarioFile, "campaign.json", "results.jsonl",
	"campaign/*.json*", "campaign/shard-*/*.json*", "*.go",
}

// ProtectInputs keeps the command's outputs from replacing the files that it reads. A missing one is left to its
// reader.
func ProtectInputs(cmd *cobra.Command, args []string) {
	h := holdingsOf(cmd)
	protect := func(info fs.FileInfo, err error) {
		if err == nil {
			h.releases = append(h.releases, disk.Protect(info))
		}
	}
	for _, name := range namedInputs(cmd, args) {
		protect(os.Stat(name))
		for _, pattern := range readInDirectory {
			files, _ := fs.Glob(os.DirFS(name), pattern) // the patterns are valid
			for _, file := range files {
				protect(os.Stat(filepath.Join(name, file)))
			}
		}
	}
	stdin, isFile := cmd.InOrStdin().(*os.File)
	if isFile {
		protect(stdin.Stat())
	}
}

func namedInputs(cmd *cobra.Command, args []string) []string {
	value := func(name string) string {
		flag := cmd.Flags().Lookup(name)
		if flag == nil {
			return ""
		}
		return flag.Value.String()
	}
	names := slices.Clone(args)
	for _, arg := range args {
		names = append(names, strings.Split(arg, ",")...) // compare takes lists
	}
	for _, flag := range inputFlags {
		names = append(names, value(flag))
	}
	if value("baseline") == "" {
		names = append(names, value("write-baseline")) // it is then the baseline too
	}
	if value("pinned") != "" {
		cases, _ := search.Pinned(value("pinned"))
		names = append(names, cases...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}
