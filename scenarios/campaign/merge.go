package campaign

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// OpenJournal reads the journal of a shard, or of an unsharded campaign, in an output directory of any release.
func OpenJournal(out string, shard Shard) (*Journal, error) {
	j, err := ReadJournal(shard.Folder(out))
	if errors.Is(err, ErrNoJournal) && shard.Whole() {
		return ReadJournal(filepath.Join(Folder(out), wholeFolderV1))
	}
	return j, err
}

// FindJournals reads the journal in dir. If dir is an output directory, it reads the journals of all shards in it, or
// else that of the unsharded campaign.
func FindJournals(dir string) ([]*Journal, error) {
	whole, err := ReadJournal(dir)
	if errors.Is(err, ErrNoJournal) {
		if shards, err := readShards(Folder(dir)); err != nil || len(shards) > 0 {
			return shards, err
		}
		whole, err = OpenJournal(dir, Shard{})
	}
	if errors.Is(err, ErrNoJournal) {
		return nil, fmt.Errorf("%s: %w; name the --out directory of a run", dir, ErrNoJournal)
	} else if err != nil {
		return nil, err
	}
	return []*Journal{whole}, nil
}

func readShards(dir string) ([]*Journal, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	var shards []*Journal
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), shardPrefix) {
			j, err := ReadJournal(filepath.Join(dir, entry.Name()))
			if err != nil {
				return nil, err
			}
			shards = append(shards, j)
		}
	}
	return shards, nil
}

// Merge combines the journals of all shards of a campaign into one read-only journal.
func Merge(journals ...*Journal) (*Journal, error) {
	if len(journals) == 0 {
		return nil, errors.New("there is no shard to merge")
	}
	first := journals[0]
	count := first.document.Shard.Count
	merged := &Journal{dir: first.dir, document: first.document, blocks: map[int][]block{}}
	merged.document.Shard = Shard{}
	shards := map[Shard]*Journal{}
	for _, j := range journals {
		d := j.document
		if d.Shard.Count != count || d.Schema != first.document.Schema {
			return nil, fmt.Errorf("%s (shard %s) and %s (shard %s) belong to different campaigns", first.dir,
				first.document.Shard, j.dir, d.Shard)
		}
		if other := shards[d.Shard]; other != nil {
			return nil, fmt.Errorf("shard %s is given twice: %s and %s", d.Shard, other.dir, j.dir)
		}
		shards[d.Shard] = j
		// Binaries of one version differ between platforms and checkout paths.
		d.Shard, d.Build.Sum = Shard{}, merged.document.Build.Sum
		if err := merged.document.fits(d); err != nil {
			return nil, fmt.Errorf("%s and %s cannot be merged: %w", first.dir, j.dir, err)
		}
		var agree bool
		if merged.document.Surveys, agree = merged.document.Surveys.joined(d.Surveys); !agree {
			return nil, fmt.Errorf("%s and %s cannot be merged: their programs take different steps", first.dir, j.dir)
		}
		for row, blocks := range j.blocks { // order-free: rows are independent
			merged.blocks[row] = append(merged.blocks[row], blocks...)
		}
	}
	for i := 1; i <= count; i++ {
		if shard := (Shard{i, count}); shards[shard] == nil {
			return nil, fmt.Errorf("shard %s is missing", shard)
		}
	}
	merged.sortBlocks()
	return merged, nil
}

// Judge evaluates the results in the campaign's journal without running anything. Rows with missing seeds count as
// interrupted, unless budgeted says that a time budget ended the campaign.
func (c *Campaign) Judge(budgeted bool) ([]*Row, error) {
	ended, end := context.WithCancel(context.Background())
	end() // a survey that the journal lacks stays unmade
	r, err := c.begin(ended)
	if err != nil {
		return nil, err
	}
	for _, row := range r.rows {
		row.EndedEarly = budgeted && !row.isAnswered()
	}
	return r.end(!budgeted), nil
}
