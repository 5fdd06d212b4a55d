package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/outdir"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// attachJournal returns the campaign to run, with a new journal or, for --resume, with the stored one.
func (r *runCommand) attachJournal(
	cmd *cobra.Command, args []string, c *campaign.Campaign,
) (*campaign.Campaign, error) {
	dir, build := r.shard.Folder(r.out), r.in.Build()
	if !r.resume {
		return r.begin(cmd, dir, c, build)
	}
	journal, err := campaign.OpenJournal(r.out, r.shard)
	if errors.Is(err, campaign.ErrNoJournal) {
		if others, _ := campaign.FindJournals(r.out); len(others) > 0 && !r.namesWork(cmd, args) {
			return nil, cli.Usage("--resume: %s has no campaign, but %s has; give the --out and --shard of that run", dir,
				others[0].Dir())
		}
		what := quantity.Plural(len(c.Scenarios), "scenario")
		if len(args) == 0 {
			what = fmt.Sprintf("all %d default scenarios", len(c.Scenarios))
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "nothing to resume in %s: starting %s\n", visible.Line(dir), what)
		return r.begin(cmd, dir, c, build)
	} else if err != nil {
		return nil, err
	}
	stored, err := journal.Campaign()
	if err != nil {
		return nil, err
	}
	if r.namesWork(cmd, args) {
		if r.next {
			c.Seeds = stored.Seeds // chosen when the campaign started
		}
		if !cmd.Flags().Changed("oversleep") {
			c.Oversleep, c.Brief = stored.Oversleep, stored.Brief
		}
		asked := *c
		followsBuild := journal.Build() != build && slices.EqualFunc(stored.Scenarios, c.Scenarios, sameWord)
		if followsBuild { // the campaign starts again, so the text of a scenario may have changed
			asked.Scenarios, asked.Only = stored.Scenarios, stored.Only
		}
		if err := journal.Fits(&asked, journal.Build()); err != nil {
			return nil, fmt.Errorf("--resume: %s: %w; omit --resume to start a new campaign", journal.Dir(), err)
		}
		if followsBuild {
			stored.Scenarios, stored.Only = c.Scenarios, c.Only
		}
	}
	stored.Locks, stored.Workers, stored.Clock, r.next = c.Locks, c.Workers, c.Clock, false
	if journal.Build() != build {
		return r.restart(cmd, dir, stored, build)
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "resuming after %s\n", quantity.Plural(journal.Seeds(), "seed"))
	return stored, journal.Resume()
}

func sameWord(a, b *scenarios.Scenario) bool { return a.Word() == b.Word() }

// stored is the campaign of --in that --resume continues if the command line names none; otherwise nil. attachJournal
// reports a journal that cannot be read.
func (r *runCommand) stored(cmd *cobra.Command, args []string) *campaign.Campaign {
	if !r.resume || r.namesWork(cmd, args) || r.in.Pkg == nil {
		return nil
	}
	out, err := r.outFolder(cmd)
	if err != nil {
		return nil
	}
	journal, err := campaign.OpenJournal(out, r.shard)
	if err != nil {
		return nil
	}
	c, _ := journal.Campaign()
	return c
}

// namesWork reports whether the command line says what to run.
func (r *runCommand) namesWork(cmd *cobra.Command, args []string) bool {
	changed := cmd.Flags().Changed
	return len(args) > 0 || changed("seeds") && !r.next ||
		slices.ContainsFunc([]string{"impl", "transport", "strategy", "twice"}, changed)
}

// restart runs a stored campaign from its first seed. Another build's results say nothing about this one, so they
// are set aside.
func (r *runCommand) restart(
	cmd *cobra.Command, dir string, c *campaign.Campaign, build campaign.Build,
) (*campaign.Campaign, error) {
	if _, err := c.Size(); err != nil {
		return nil, fmt.Errorf("--resume: %w", err)
	}
	previous := c.Journal.Dir()
	if previous == dir {
		var err error
		if previous, err = r.setAside(); err != nil {
			return nil, cli.Internal(fmt.Errorf("--resume: %w", disk.Plain(err)))
		}
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "another build started this campaign: running it again from its first seed; "+
		"the results of %s are kept in %s\n", quantity.Plural(c.Journal.Seeds(), "seed"), visible.Line(previous))
	return r.begin(cmd, dir, c, build)
}

// The file in the folder of runs that has the last seed of all runs with --seeds next, and how many each takes.
const (
	lastSeedFile = "last-seed"
	nextSeeds    = 1000
)

// nextSeeds takes seeds that no run with --seeds next has had, and says which, so that they can be run again.
func (r *runCommand) nextSeeds(errOut io.Writer) (scenarios.Seeds, error) {
	unlock := outdir.Lock(r.home) // campaigns that run side by side share the file
	defer unlock()
	file := filepath.Join(r.home, lastSeedFile)
	last := uint64(0)
	text, err := os.ReadFile(file)
	if err == nil {
		last, err = strconv.ParseUint(strings.TrimSpace(string(text)), 10, 63)
	} else if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	if err != nil {
		return nil, fmt.Errorf("--seeds next: %s does not contain a seed number: %w", file, cli.Cause(err))
	}
	seeds := scenarios.Seeds{{First: last + 1, Last: last + nextSeeds}}
	fmt.Fprintf(errOut, "the next seeds are %s; --seeds %s runs them again\n", seeds, seeds)
	return seeds, disk.ReplaceText(file, fmt.Sprintln(seeds[0].Last))
}

// begin gives the campaign a new journal, unless there is nothing to run.
func (r *runCommand) begin(
	cmd *cobra.Command, dir string, c *campaign.Campaign, b campaign.Build,
) (*campaign.Campaign, error) {
	size, err := c.Size()
	if err != nil {
		return nil, err
	}
	if size == 0 {
		why := errors.New("the scenario names no lock; name one with --impl")
		if len(c.Implementations) > 0 {
			setup := runner.Setup{Scenario: c.Scenarios[0], Implementation: c.Implementations[0], Locks: c.Locks, Seed: 1}
			why = cmp.Or(runner.Check(setup), why)
		}
		return nil, cli.Fail(cli.ExitNothingRan, "nothing ran: "+why.Error())
	}
	if r.next {
		if c.Seeds, err = r.nextSeeds(cmd.ErrOrStderr()); err != nil {
			return nil, err
		}
	}
	err = r.clearCampaign(cmd.ErrOrStderr())
	if err != nil {
		return nil, cli.Internal(disk.Plain(err))
	}
	if c.Journal, err = campaign.BeginJournal(dir, c, b); err != nil {
		return nil, cli.Internal(err)
	}
	return c, nil
}
