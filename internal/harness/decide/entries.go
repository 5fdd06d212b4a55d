package decide

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// entryCheck compares the entries for one lock with what occurred.
type entryCheck struct {
	sample
	entries []campaign.KnownDefect
	all     occurrences
	// whole says that no seed is still to come, or is left to another shard.
	whole bool
}

// acceptedDefects compares the entries for one lock with its rows, and objects to those that do not fit.
func (o Options) acceptedDefects(rows []*campaign.Row) (all []Defect) {
	if len(rows[0].Accepted) == 0 {
		return nil
	}
	check := o.entryCheckOf(rows)
	for _, k := range rows[0].Accepted {
		for _, d := range check.findings(k, rows[0]) {
			if all = append(all, d); !d.Fails() {
				continue
			}
			reason := campaign.Reason{
				Conclusion: campaign.Unexpected, Kind: objections[d.Status], Text: d.Objection(), Defects: []string{k.Name},
			}
			if d.Shows() {
				reason.Seeds = scenarios.Seeds{{First: d.Seed, Last: d.Seed}}
			}
			object(d.Row, reason)
		}
	}
	numberNamesakes(all)
	return all
}

// objections are the kinds of reasons that an entry gives a row.
var objections = map[Status]campaign.Kind{
	Unlisted: campaign.KindSignature, Frequent: campaign.KindFrequent, Gone: campaign.KindPass,
}

func (o Options) entryCheckOf(rows []*campaign.Row) *entryCheck {
	c := &entryCheck{sample: o.sampleOf(rows), entries: rows[0].Accepted, whole: !o.Partial}
	var names []string
	for _, k := range c.entries {
		names = append(names, k.Name)
	}
	for _, row := range rows {
		c.whole = c.whole && row.Shard.Whole() && !row.Interrupted && row.Catch == nil
	}
	slices.Sort(names)
	c.all = c.occurrences(rows, slices.Compact(names)...)
	return c
}

// counts reports whether all the seeds ran to which an entry's count refers.
func (c *entryCheck) counts(k campaign.KnownDefect) bool { return c.complete && c.name == k.In }

// owned returns the occurrences that count for an entry.
func (c *entryCheck) owned(k campaign.KnownDefect) occurrences {
	var entries []impl.KnownDefect
	for _, entry := range c.entries {
		entries = append(entries, entry.KnownDefect)
	}
	named := c.all.named(k.Name)
	namesakes := slices.DeleteFunc(entries, func(other impl.KnownDefect) bool { return other.Name != k.Name })
	if len(namesakes) == 1 {
		return named
	}
	var own occurrences
	for _, bug := range named.byBug(k.Name) {
		own = append(own, bug.where(func(x occurrence) bool { return bug.closest(namesakes, x) == k.KnownDefect })...)
	}
	return own
}

// findings is compare, with a defect for each bug that the entry does not list.
func (c *entryCheck) findings(k campaign.KnownDefect, row *campaign.Row) (parts []Defect) {
	whole := c.compare(k, row)
	if whole.Status != Unlisted {
		return []Defect{whole}
	}
	listed := c.owned(k).where(func(x occurrence) bool { return !whole.runs.has(x.Defect) })
	for _, part := range whole.runs.byBug(k.Name) {
		d, worst := whole, part.defect(row, k.Name)
		d.Defect, d.Row, d.runs = worst.Defect, worst.Row, part
		d.Signatures, d.Alone = part.uncovered(k), new(c.updated(k, slices.Concat(listed, part)))
		parts = append(parts, d)
	}
	return numberParts(parts)
}

// compare says how an entry fits. If its defect did not occur, the result has the given row.
func (c *entryCheck) compare(k campaign.KnownDefect, row *campaign.Row) Defect {
	owned := c.owned(k)
	unlisted, related := c.unlisted(k, owned)
	status, shown, eased := Accepted, owned, c.eased(k, owned)
	switch {
	case len(unlisted) > 0:
		status, shown = Unlisted, unlisted
	case len(eased) > 0:
		status, shown = Frequent, eased
	case c.counts(k) && owned.sampled() > accepted.Limit(k.Seeds):
		status = Frequent
	}
	d := shown.defect(row, k.Name)
	d.Status, d.Listed, d.Counted, d.eased = status, k.KnownDefect, c.counts(k), len(eased) > 0
	d.Entry, d.Signatures, d.Related = c.updated(k, owned), shown.signatures(), related.uncovered(k)
	if status == Unlisted {
		d.Signatures = unlisted.uncovered(k)
	}
	if d.Counted {
		d.Uncounted = owned.uncounted()
	}
	// An entry without signatures or needs can hide other bugs. A warning has neither, and so no better entry.
	exact := owned.exact(d.Entry)
	if !d.Fails() && (k.Signatures == "" && exact.Signatures != "" || k.Needs == "" && exact.Needs != "") {
		d.Exact = &exact
	}
	if !d.Fails() && d.Counted && !c.recurs(k) {
		if d.absent = true; k.Seeds >= accepted.Recurring {
			d.Status = Gone
		}
	}
	return d
}

// updated changes an entry so that it accepts its seeds. An empty field is filled in only if all seeds of the entry's
// count have run, since the others may have further signatures or need less.
func (c *entryCheck) updated(k campaign.KnownDefect, owned occurrences) campaign.KnownDefect {
	if c.counts(k) {
		return owned.entry(k, k.Name)
	}
	exact := owned.exact(k)
	if k.Signatures != "" {
		k.Signatures = exact.Signatures
	}
	if k.Needs != "" {
		k.Needs = exact.Needs
	}
	return k
}

// eased returns the enumerated cases that need least to show a defect, if that is less than its entry says. Other seeds
// are left to the count, since chance decides whether one of them meets a narrow race. All faults of a case count here,
// also those that did not reach its violation.
func (c *entryCheck) eased(k campaign.KnownDefect, owned occurrences) occurrences {
	eased := owned.where(func(x occurrence) bool {
		return c.whole && x.row.Scenario.Cases == scenarios.Enumerated &&
			accepted.Eased(k.KnownDefect, cmp.Or(x.Injected, x.Needs))
	})
	least := eased.exact(k).Needs
	return eased.where(func(x occurrence) bool { return x.Needs == least })
}

// recurs reports whether the name of an entry occurs with a listed signature, for whichever entry that counts.
func (c *entryCheck) recurs(k campaign.KnownDefect) bool {
	return c.all.where(func(x occurrence) bool { return accepted.Accepts(k.KnownDefect, x.seed()) }).inSuite()
}

// unlisted returns the seeds with a signature that an entry does not cover. A bug often has a rare signature that other
// timing or other seeds bring out, such as a TryLock that shares its code with Lock. So a signature is only related if
// it blames the same lines as the listed ones do in this run, is within the limit of an entry with no seeds, has
// dropped no check, and has the entry point and the key of a listed one. A mistake that is not listed is related if it
// would be reported as one defect with a listed one.
func (c *entryCheck) unlisted(k campaign.KnownDefect, owned occurrences) (unlisted, related occurrences) {
	if !c.whole {
		return nil, nil
	}
	covers := func(x occurrence) bool { return accepted.Covers(k.KnownDefect, x.seed()) }
	listed := owned.where(func(x occurrence) bool {
		return covers(x) && x.Signature != "" && x.Signature != cause.Unattributed && x.Source != ""
	})
	elsewhere := func(x occurrence) bool {
		return !slices.ContainsFunc(listed, func(known occurrence) bool { return known.Source == x.Source })
	}
	listedBugs := slices.Concat(slices.DeleteFunc(owned.byBug(k.Name), func(bug occurrences) bool {
		return !slices.ContainsFunc(listed, func(x occurrence) bool { return bug.has(x.Defect) })
	})...)
	for _, x := range owned.where(func(x occurrence) bool { return !covers(x) }) {
		if listedBugs.has(x.Defect) && accepted.CoversPlace(k.KnownDefect, x.seed()) {
			related = append(related, x)
			continue
		}
		same := owned.where(func(other occurrence) bool { return other.Signature == x.Signature })
		if slices.ContainsFunc(same, elsewhere) || c.counts(k) && same.sampled() > accepted.Limit(0) ||
			!accepted.MayBeRelated(k.KnownDefect, x.seed()) {
			unlisted = append(unlisted, x)
		} else {
			related = append(related, x)
		}
	}
	return unlisted, related
}
