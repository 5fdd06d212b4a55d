package campaign

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/base/upgrade"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// The first release wrote one line per seed, and kept an unsharded campaign in a subdirectory.
const (
	journalSchemaV1 = "lockstep-campaign/1"
	wholeFolderV1   = "whole"
)

// seedV1 is a line of results.jsonl in that format.
type seedV1 struct {
	Row, Place int
	Seed, Hash uint64
	Again      bool // a repetition of an earlier line's seed
	Differs    bool // the seed was run twice, with different hashes
	Verdicts   []struct {
		Property checker.Property
		Result   checker.Result
		Skipped  bool
		GaveUp   bool `json:"gave_up"`
	}
	Mechanisms []struct {
		Ref      string
		Property checker.Property
	}
	Strikes []int // per fault of the scenario; -1 = not planned
	Marks   []int
	Leaks   []string
	Error   string
}

// readSeedV1 adds a line as a block of one seed.
func (j *Journal) readSeedV1(line []byte) error {
	var s seedV1
	if err := json.Unmarshal(line, &s); err != nil {
		return err
	}
	if len(s.Verdicts) == 0 && s.Error == "" {
		return errors.New("the line has no result")
	}
	blocks := j.blocks[s.Row]
	if !s.Again {
		j.blocks[s.Row] = append(blocks, block{Row: s.Row, Place: s.Place, Tally: s.tally()})
		return nil
	}
	if i := slices.IndexFunc(blocks, func(b block) bool { return b.Place == s.Place }); i >= 0 &&
		blocks[i].Hash != s.Hash {
		blocks[i].Unstable = remark(s.Seed, "")
	}
	return nil
}

func (s *seedV1) tally() Tally {
	if s.Error != "" {
		return failed(s.Seed, s.Error)
	}
	outcome := &runner.Outcome{Hash: s.Hash, Marks: s.Marks, Leaks: s.Leaks}
	for _, v := range s.Verdicts {
		if upgrade.RetiredProperty(string(v.Property)) && v.Result != checker.Violated {
			continue
		}
		outcome.Verdicts = append(outcome.Verdicts, checker.Verdict{
			Property: v.Property, Result: v.Result, Skipped: v.Skipped, GaveUp: v.GaveUp,
		})
	}
	known := mechanism.All()
	for _, m := range s.Mechanisms {
		finding := mechanism.Finding{Mechanism: mechanism.Mechanism{Ref: m.Ref}, Property: m.Property}
		if i := slices.IndexFunc(known, func(k mechanism.Mechanism) bool { return k.Ref == m.Ref }); i >= 0 {
			finding.Mechanism = known[i]
		}
		outcome.Mechanisms = append(outcome.Mechanisms, finding)
	}
	for origin, strikes := range s.Strikes {
		if strikes >= 0 {
			outcome.Origins, outcome.Strikes = append(outcome.Origins, origin), append(outcome.Strikes, strikes)
		}
	}
	t := tallyOf(s.Seed, outcome, len(s.Strikes))
	if s.Differs {
		t.Unstable = remark(s.Seed, "")
	}
	return t
}
