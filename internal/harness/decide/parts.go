package decide

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// byBug divides the occurrences of one name into those that need different fixes. There is always at least one part.
func (all occurrences) byBug(name string) []occurrences {
	if len(all) == 0 {
		return []occurrences{nil}
	}
	parts := make([]occurrences, len(all))
	for i, bug := range repair.Split(all.forRepair(name)) {
		parts[bug] = append(parts[bug], all[i])
	}
	return slices.DeleteFunc(parts, func(part occurrences) bool { return part == nil })
}

func (all occurrences) forRepair(name string) repair.Defect {
	d := repair.Defect{Name: name}
	for _, x := range all {
		d.Runs = append(d.Runs, repair.Run{
			Needs: x.Severity.Needs, Clues: x.Clues, Source: x.Source, Signature: x.Signature, Fix: x.Fix,
		})
	}
	return d
}

// numberParts ranks and numbers the defects of one name. It drops each entry Alone that would accept a second one too.
func numberParts(parts []Defect) []Defect {
	if len(parts) == 1 {
		parts[0].Alone = nil
		return parts
	}
	rank(parts)
	for i := range parts {
		d := &parts[i]
		d.Part = i + 1
		entry := d.Alone.KnownDefect
		stillFails := func(x occurrence) bool { return !accepted.Covers(entry, x.seed()) }
		for j, other := range parts {
			if j != i && !slices.ContainsFunc(other.runs, stillFails) {
				d.Alone = nil
			}
		}
	}
	return parts
}

// numberNamesakes numbers the defects of a name that has several entries.
func numberNamesakes(all []Defect) {
	last := map[string]int{}
	for i, d := range all {
		name := d.Listed.Name
		if slices.ContainsFunc(all, func(x Defect) bool { return x.Listed.Name == name && x.Listed != d.Listed }) {
			last[name]++
			all[i].Part = last[name]
		}
	}
}

// closest chooses among the entries of one name for an occurrence of this bug: the one that lists it, or else the one
// that lists most of the bug.
func (all occurrences) closest(entries []impl.KnownDefect, x occurrence) impl.KnownDefect {
	listed := func(k impl.KnownDefect) int {
		return all.where(func(y occurrence) bool { return accepted.Covers(k, y.seed()) }).seeds()
	}
	covering := slices.DeleteFunc(slices.Clone(entries), func(k impl.KnownDefect) bool {
		return !accepted.Covers(k, x.seed())
	})
	if len(covering) > 0 {
		entries = covering
	}
	return slices.MaxFunc(entries, func(a, b impl.KnownDefect) int { return listed(a) - listed(b) })
}

// Identity tells the defect from others of its name. Unlike Part, it stays the same when one of them is fixed.
func (d *Defect) Identity() string {
	if len(d.runs) == 0 {
		return d.Listed.Signatures
	}
	return repair.Identity(d.runs.forRepair(d.Name))
}

// Includes reports whether a seed of the same lock shows this defect, and not another of its name.
func (d *Defect) Includes(seed campaign.Defect) bool {
	return d.Name == seed.Name && (d.Part == 0 || d.runs.has(seed))
}

func (all occurrences) has(seed campaign.Defect) bool {
	return slices.ContainsFunc(all, func(x occurrence) bool {
		return x.Signature == seed.Signature && x.Source == seed.Source
	})
}

// IsUnder reports whether the defect is listed under another.
func (d *Defect) IsUnder(head Defect) bool {
	return d.Under == head.Name && d.UnderPart == head.Part && d.Row.Implementation == head.Row.Implementation
}
