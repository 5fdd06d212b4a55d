package main

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/examples/libraries/internal/cells"
)

// replay runs the stored counterexamples of some cells, and fails if one no longer has its result.
func (c *comparer) replay(stored cells.Table) (err error) {
	if len(stored) == 0 {
		return errors.New("the table has no such cell; name another column, or use -rewrite for a new row")
	}
	bySeed := map[uint64][]cells.Counterexample{}
	for _, cell := range stored {
		if cell.Version != c.version {
			return fmt.Errorf("the table has the version %s, but %s is pinned; use -rewrite", cell.Version, c.version)
		}
		for _, each := range cell.Search.Counterexamples {
			bySeed[each.Seed] = append(bySeed[each.Seed], each)
		}
	}
	for _, seed := range slices.Sorted(maps.Keys(bySeed)) {
		err = errors.Join(err, c.replaySeed(strconv.FormatUint(seed, 10), bySeed[seed], stored[0].Search.Lease))
	}
	return err
}

// replaySeed makes a column of each case, since starting a library costs more than a run.
func (c *comparer) replaySeed(seed string, stored []cells.Counterexample, lease float64) error {
	var cases []string
	for _, each := range stored {
		if !slices.Contains(cases, each.Case) {
			cases = append(cases, each.Case)
		}
	}
	dir := filepath.Join(c.dir, "seed-"+seed)
	replayed, err := c.compare(dir, io.Discard, append([]string{"--seeds", seed + "-" + seed}, cases...)...)
	if err != nil {
		return err
	}
	for _, each := range stored {
		got := replayed[slices.Index(cases, each.Case)]
		outcome := recurs(each, lease, got)
		if outcome == nil && *show {
			outcome = printCounterexample(dir, got.Column, each)
		}
		err = errors.Join(err, outcome)
	}
	return err
}

func recurs(stored cells.Counterexample, lease float64, got *cells.Cell) error {
	if got.Search.Lease == lease && slices.Contains(got.Search.Bad(), stored.Result) {
		return nil
	}
	return fmt.Errorf("%s with the seed %d gives %q with a lease of %g s, but the table has %q with %g s; use -rewrite",
		stored.Case, stored.Seed, got.Results(), got.Search.Lease, stored.Result, lease)
}
