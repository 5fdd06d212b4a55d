package decide

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/internal/base/quantity"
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

// seed is what the rules for entries know of an occurrence.
func (x occurrence) seed() cause.Defect {
	return cause.Defect{Name: x.Name, Signature: x.Signature}
}

// signatures lists those that occurred.
func (all occurrences) signatures() string { return all.exact(campaign.KnownDefect{}).Signatures }

// uncovered lists the signatures that an entry lacks.
func (all occurrences) uncovered(k campaign.KnownDefect) string {
	var lacking []string
	for _, x := range all {
		lacking = append(lacking, accepted.Uncovered(k.KnownDefect, x.seed())...)
	}
	return accepted.Add("", lacking...)
}

// exact changes an entry so that it has the signatures and the needs of these seeds. It keeps other listed signatures,
// which may be rare. Warnings have neither.
func (all occurrences) exact(k campaign.KnownDefect) campaign.KnownDefect {
	var signatures []string
	for _, x := range all {
		signatures, k.Needs = append(signatures, x.Signature), accepted.Mildest(k.Needs, x.Needs)
	}
	k.Signatures = accepted.Add(k.Signatures, signatures...)
	return k
}

// entry changes an entry so that it accepts these seeds, and counts them.
func (all occurrences) entry(k campaign.KnownDefect, name string) campaign.KnownDefect {
	k.Name, k.Seeds = name, all.sampled()
	return all.exact(k)
}

// defect sums the occurrences and describes the worst. Among equals that is the lowest seed, of the enumerated cases if
// one shows it. Without any, it has the given row and name.
func (all occurrences) defect(row *campaign.Row, name string) Defect {
	d := Defect{Defect: campaign.Defect{Name: name}, Row: row, Signatures: all.signatures(), runs: all}
	if len(all) > 0 {
		enumerated := func(x occurrence) int { return min(len(x.row.Cases), 1) }
		worst := slices.MinFunc(all, func(a, b occurrence) int {
			return cmp.Or(a.Severity.Compare(b.Severity), enumerated(b)-enumerated(a), cmp.Compare(a.Seed, b.Seed))
		})
		d.Defect, d.Row = worst.Defect, worst.row
	}
	for _, x := range all.where(func(x occurrence) bool { return x.Severity.Alike(d.Severity) }) {
		d.Severity = d.Severity.Join(x.Severity)
	}
	d.Seeds, d.Variants, d.Needs = all.seeds(), nil, all.exact(campaign.KnownDefect{}).Needs
	return d
}
