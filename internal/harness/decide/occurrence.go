package decide

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// occurrence is one variant of a defect, or a warning, in one row.
type occurrence struct {
	campaign.Defect
	row     *campaign.Row
	sampled bool // the row is one of those in which the lock's defects are counted
}

type occurrences []occurrence

// occurrences lists those with one of the names.
func (s sample) occurrences(rows []*campaign.Row, names ...string) (all occurrences) {
	for _, row := range rows {
		for _, name := range names {
			for _, d := range row.Defect(name).Split() {
				all = append(all, occurrence{d, row, slices.Contains(s.rows, row)})
			}
		}
	}
	return all
}

func (all occurrences) where(keep func(occurrence) bool) occurrences {
	return slices.DeleteFunc(slices.Clone(all), func(x occurrence) bool { return !keep(x) })
}

func (all occurrences) named(name string) occurrences {
	return all.where(func(x occurrence) bool { return x.Name == name })
}

func (all occurrences) seeds() (n int) {
	for _, x := range all {
		n += x.Seeds
	}
	return n
}

// sampled counts the seeds that an entry's count refers to.
func (all occurrences) sampled() int {
	return all.where(func(x occurrence) bool { return x.sampled }).seeds()
}

// inSuite reports whether a counted seed is among them, or one of a scenario that was added later.
func (all occurrences) inSuite() bool {
	return slices.ContainsFunc(all, func(x occurrence) bool { return x.sampled || !accepted.Counts(x.row.Scenario.Name) })
}

// uncounted says where the seeds are that an entry's count leaves out, as in "18 in extremes"; "" = there are none.
func (all occurrences) uncounted() string {
	others := all.where(func(x occurrence) bool { return !x.sampled })
	if len(others) == 0 {
		return ""
	}
	var places []string
	for _, x := range others {
		place := x.row.Scenario.Word()
		if accepted.Counts(place) {
			place = "further seeds"
		}
		if !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	return fmt.Sprintf("%d in %s", others.seeds(), quantity.List(places))
}

func (all occurrences) eachSignature() (signatures []string) {
	for _, x := range all {
		signatures = append(signatures, x.Signature)
	}
	return signatures
}

// signatures extends a list of signatures by those that occurred.
func (all occurrences) signatures(list string) string {
	return accepted.Add(list, all.eachSignature()...)
}

func (all occurrences) refine(list string) string {
	return accepted.Refine(list, all.eachSignature()...)
}

// entry changes an entry so that it accepts these seeds. It keeps the listed signatures, which may be rare.
func (all occurrences) entry(k campaign.KnownDefect, name string) campaign.KnownDefect {
	k.Name, k.Seeds, k.Signatures = name, all.sampled(), all.signatures(all.refine(k.Signatures))
	return k
}

// defect sums the occurrences and describes the lowest seed, of the enumerated cases if one shows it. Without any, it
// has the given row and name.
func (all occurrences) defect(row *campaign.Row, name string) Defect {
	d := Defect{Defect: campaign.Defect{Name: name}, Row: row, Signatures: all.signatures("")}
	for i, x := range all {
		enumerated, chosen := len(x.row.Cases) > 0, len(d.Row.Cases) > 0
		if i == 0 || enumerated && !chosen || enumerated == chosen && x.Seed < d.Seed {
			d.Defect, d.Row = x.Defect, x.row
		}
	}
	// Without variants, only the line of a row's first seed is known.
	if !slices.ContainsFunc(all, func(x occurrence) bool { return x.Source != d.Source || x.Variants == nil }) {
		d.line = d.Source
	}
	d.Seeds, d.Variants = all.seeds(), nil
	return d
}
