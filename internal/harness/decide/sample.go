package decide

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/strategy"
)

// sample is the rows of one lock in which its defects are counted. Only counts of one sample can be compared.
type sample struct {
	name     string // as in campaign.KnownDefect.In
	rows     []*campaign.Row
	complete bool // each of its seeds has a verdict
}

// sampleOf picks the counted seeds of the suite if they are among a lock's rows, and otherwise all rows.
func (o Options) sampleOf(rows []*campaign.Row) sample {
	if own := o.defaultRows(rows); own != nil {
		return o.newSample("", own)
	}
	return o.newSample(nameOf(rows), rows)
}

func (o Options) newSample(name string, rows []*campaign.Row) sample {
	s := sample{name: name, rows: rows}
	s.complete = !o.Partial && !slices.ContainsFunc(s.rows, func(row *campaign.Row) bool {
		return row.Ran < row.Seeds.Len() || row.Failures.Seeds+row.Unsupported.Seeds+row.CutShort.Seeds > 0
	})
	return s
}

// defaultRows returns the counted rows of the default suite, or nil if one is missing.
func (o Options) defaultRows(rows []*campaign.Row) (own []*campaign.Row) {
	i := slices.IndexFunc(o.Locks, func(d campaign.Description) bool { return d.Name == rows[0].Implementation })
	if i < 0 {
		return nil
	}
	for _, s := range o.Locks[i].Suite() {
		if !accepted.Counts(s.Name) {
			continue
		}
		j := slices.IndexFunc(rows, func(row *campaign.Row) bool {
			return row.Scenario.Word() == s.Word() && hasOwnStrategy(row) &&
				slices.Equal(row.Seeds, s.DefaultSeeds(row.Expectation))
		})
		if j < 0 {
			return nil
		}
		own = append(own, rows[j])
	}
	return own
}

func hasOwnStrategy(row *campaign.Row) bool {
	return row.Strategy == cmp.Or(row.Scenario.Strategy, strategy.Uniform)
}

// mostNamed is how many rows the name of a sample spells out.
const mostNamed = 3

// nameOf identifies rows by their scenarios and seeds, in whatever order they are.
func nameOf(rows []*campaign.Row) string {
	var parts []string
	for _, row := range rows {
		part := row.Scenario.Name + " " + row.Seeds.String()
		if len(row.Seeds) > 1 && slices.Equal(row.Seeds, row.DefaultSeeds()) { // it can have a hundred ranges
			part = fmt.Sprintf("%s %d likeliest", row.Scenario.Name, row.Seeds.Len())
		}
		if !hasOwnStrategy(row) {
			part += " " + row.Strategy
		}
		parts = append(parts, part)
	}
	slices.Sort(parts)
	name := strings.Join(parts, " + ")
	if len(parts) > mostNamed {
		return fmt.Sprintf("%d scenarios %08x", len(parts), crc32.ChecksumIEEE([]byte(name)))
	}
	return name
}
