package campaign

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/scenarios"
)

// Shard selects a consecutive part of each row's seeds. The zero value selects all of them.
type Shard struct {
	Index, Count int // Index starts at 1
}

const (
	maxShards   = 10_000
	shardPrefix = "shard-"
)

// ParseShard parses a shard such as 2/4, the second of four. 1/1 gives the zero value.
func ParseShard(text string) (Shard, error) {
	index, count, _ := strings.Cut(text, "/")
	i, indexErr := strconv.Atoi(strings.TrimSpace(index))
	n, countErr := strconv.Atoi(strings.TrimSpace(count))
	if indexErr != nil || countErr != nil || i < 1 || n < i || n > maxShards {
		return Shard{}, fmt.Errorf("%q: want INDEX/COUNT, such as 1/4 to 4/4, with at most %d shards", text, maxShards)
	}
	if n == 1 {
		return Shard{}, nil
	}
	return Shard{i, n}, nil
}

// String formats the shard as ParseShard reads it.
func (s Shard) String() string { return fmt.Sprintf("%d/%d", max(s.Index, 1), max(s.Count, 1)) }

// MarshalText implements encoding.TextMarshaler.
func (s Shard) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (s *Shard) UnmarshalText(text []byte) (err error) {
	*s, err = ParseShard(string(text))
	return err
}

// Whole reports whether the shard selects all seeds.
func (s Shard) Whole() bool { return s.Count <= 1 }

// Folder returns the directory of the shard's journal in an output directory.
func (s Shard) Folder(out string) string {
	if s.Whole() {
		return Folder(out)
	}
	return filepath.Join(Folder(out), fmt.Sprintf("%s%d-of-%d", shardPrefix, s.Index, s.Count))
}

// places returns the half-open range of the shard's positions among the given number of seeds.
func (s Shard) places(seeds int) (from, to int) {
	if s.Whole() {
		return 0, seeds
	}
	boundary := func(i int) int { return int(int64(seeds) * int64(i) / int64(s.Count)) }
	return boundary(s.Index - 1), boundary(s.Index)
}

// OwnSeeds returns the seeds of the row that belong to its shard.
func (row *Row) OwnSeeds() scenarios.Seeds { return row.Seeds.Part(row.Shard.places(row.Seeds.Len())) }
