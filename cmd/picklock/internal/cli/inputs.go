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

// takeScenarios are the commands whose arguments are scenarios. A directory with such a name is not read.
var takeScenarios = []string{"run", "hunt", "sweep", "envelope", "compare", "strategies"}

// inResult are the files that commands read in the directory of a run or a campaign.
var inResult = []string{
	HistoryFile, TraceFile, VerdictFile, search.ReplayFile, scenarios.ScenarioFile, "campaign.json", "results.jsonl",
	"campaign/campaign.json", "campaign/results.jsonl", "campaign/shard-*/campaign.json", "campaign/shard-*/results.jsonl",
}

// input is a path that the command line names, with the patterns of the files that are read if it is a directory.
type input struct {
	path     string
	contents []string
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
	for _, in := range namedInputs(cmd, args) {
		protect(os.Stat(in.path))
		for _, pattern := range in.contents {
			files, _ := fs.Glob(os.DirFS(in.path), pattern) // the patterns are valid
			for _, file := range files {
				protect(os.Stat(filepath.Join(in.path, file)))
			}
		}
	}
	stdin, isFile := cmd.InOrStdin().(*os.File)
	if isFile {
		protect(stdin.Stat())
	}
}

func namedInputs(cmd *cobra.Command, args []string) (all []input) {
	value := func(name string) string {
		flag := cmd.Flags().Lookup(name)
		if flag == nil {
			return ""
		}
		return flag.Value.String()
	}
	add := func(contents []string, paths ...string) {
		for _, path := range paths {
			if path != "" {
				all = append(all, input{path, contents})
			}
		}
	}
	for _, arg := range args {
		if slices.Contains(takeScenarios, cmd.Name()) {
			add(nil, append(strings.Split(arg, ","), arg)...) // compare takes lists
		} else {
			add(inResult, arg)
		}
	}
	for _, flag := range inputFlags {
		if flag == "in" {
			add([]string{"*.go"}, value(flag))
		} else {
			add(inResult, value(flag))
		}
	}
	if value("baseline") == "" {
		add(nil, value("write-baseline")) // it is then the baseline too
	}
	if value("pinned") != "" {
		cases, _ := search.Pinned(value("pinned"))
		add(inResult, cases...)
	}
	return all
}
