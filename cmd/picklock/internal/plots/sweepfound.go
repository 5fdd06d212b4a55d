package plots

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// foundFile is the scenario of the first run that a sweep has counted. The sweep's own scenario lacks the varied
// values, and would get the excuses of a gate.
const foundFile = "found.yaml"

// sayFound prints the command that repeats and explains that run.
func (s *sweepCommand) sayFound(out io.Writer, folder string, sweep *campaign.Sweep) {
	run, file := s.found, filepath.Join(folder, foundFile)
	if run == nil {
		return
	}
	seed := strconv.FormatUint(run.Seed, 10)
	words := []string{"hunt", file, "--impl", run.Implementation, "--seeds", seed + "-" + seed}
	words = append(words, "--strategy", strategy.Uniform)
	huntable := func(find string) bool {
		return run.Shows(find) && (mechanism.Known(find) || checker.IsProperty(checker.Property(find)))
	}
	finds := strings.Split(run.Find, ",")
	if i := slices.IndexFunc(finds, huntable); i >= 0 {
		words = append(words, "--find", finds[i])
	}
	lock, _ := sweep.Locks.Lookup(run.Implementation) // the sweep has run it
	if !lock.Library && (sweep.Transport == runner.Wire || sweep.Mixes()) {
		words = append(words, "--transport", string(runner.Wire))
	}
	if s.flags.In.Pkg != nil {
		words = append(words, "--oversleep=false")
	}
	fmt.Fprintf(out, "to see the first run that was found, with %s:\n  %s\n", visible.Line(run.Varied()),
		s.flags.In.Again(words...))
}
