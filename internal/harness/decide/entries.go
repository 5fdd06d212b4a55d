package decide

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/accepted"
	"github.com/picklock-dev/picklock/internal/explain/cause"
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
	// byFormerName counts a seed that two entries accept for the one with its former name.
	byFormerName bool
	// warnings are those of the lock.
	warnings []string
}

// acceptedDefects compares the entries for one lock with its rows, and objects to those that do not fit.
func (o Options) acceptedDefects(rows []*campaign.Row) (all []Defect) {
	if len(rows[0].Accepted) == 0 {
		return nil
	}
	checks := map[string]*entryCheck{} // by the name of the sample
	for _, k := range rows[0].Accepted {
		if checks[k.In] == nil {
			checks[k.In] = o.entryCheckOf(rows, o.sampleNamed(k.In, rows))
		}
		for _, d := range checks[k.In].findings(k, rows[0]) {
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

func (o Options) entryCheckOf(rows []*campaign.Row, s sample) *entryCheck {
	c := &entryCheck{sample: s, entries: rows[0].Accepted, whole: !o.Partial}
	var names []string
	for _, k := range c.entries {
		names = append(names, k.Name)
	}
	for _, row := range rows {
		c.whole = c.whole && row.Shard.Whole() && !row.Interrupted && row.Catch == nil
		for _, d := range row.Defects {
			names = append(names, d.Name)
		}
		for _, w := range row.Warnings {
			c.warnings = append(c.warnings, string(w.Name))
		}
	}
	slices.Sort(names)
	c.all = c.occurrences(rows, slices.Compact(names)...)
	// Entries without signatures do not say which release counted their seeds, so either way of counting may fit.
	former := *c
	if former.byFormerName = true; former.exceeded() < c.exceeded() {
		return &former
	}
	return c
}

// exceeded counts the entries that are over their limits.
func (c *entryCheck) exceeded() (n int) {
	for _, k := range c.entries {
		if c.overLimit(k) {
			n++
		}
	}
	return n
}

// overLimit reports whether an entry has too many seeds.
func (c *entryCheck) overLimit(k campaign.KnownDefect) bool {
	counted := c.owned(k).where(func(x occurrence) bool { return accepted.CountsSeed(k.KnownDefect, x.Formerly) })
	return c.counts(k) && counted.sampledFor(k) > accepted.Limit(k.Seeds)
}

// counts reports whether all the seeds ran to which an entry's count refers.
func (c *entryCheck) counts(k campaign.KnownDefect) bool { return c.complete && c.name == k.In }

// owned returns the occurrences that count for an entry.
func (c *entryCheck) owned(k campaign.KnownDefect) occurrences {
	var entries []impl.KnownDefect
	for _, entry := range c.entries {
		entries = append(entries, entry.KnownDefect)
	}
	named := c.all.where(func(x occurrence) bool {
		return accepted.Owner(entries, x.seed(), c.byFormerName) == k.Name
	})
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
	case c.overLimit(k):
		status = Frequent
	}
	d := shown.defect(row, k.Name)
	d.Status, d.Listed, d.Counted, d.eased = status, k.KnownDefect, c.counts(k), len(eased) > 0
	d.Entry, d.Signatures, d.Related = c.updated(k, owned), shown.signaturesFor(k), related.uncovered(k)
	if status == Unlisted {
		d.Signatures = unlisted.uncovered(k)
	}
	if d.Counted {
		d.Uncounted = owned.uncounted()
	}
	inherited := c.all.where(func(x occurrence) bool {
		return accepted.Match(k.KnownDefect, x.seed()) == accepted.Renamed
	})
	if len(owned) == 0 {
		d.Successors = c.successors(k, inherited)
	} else if len(owned.named(k.Name)) < len(owned) {
		d.Successors = c.successors(k, owned)
	} else if exact := owned.exact(d.Entry); !d.Fails() && !accepted.IsExact(d.Listed) && exact.Needs != "" {
		d.Exact = &exact
	}
	if !d.Fails() && d.Counted && !inherited.inSuite() && !c.recurs(k) {
		if d.absent = true; k.Seeds >= accepted.Recurring && !accepted.WasOverreported(k.Name, c.warnings) {
			d.Status = Gone
		}
	}
	if !d.Shows() {
		d.Name = k.Name
	}
	return d
}

// updated changes an entry so that it accepts its seeds. One of an earlier release becomes exact only if all seeds of
// its count have run, since it may also accept signatures that the other seeds have.
func (c *entryCheck) updated(k campaign.KnownDefect, owned occurrences) campaign.KnownDefect {
	switch {
	case c.counts(k):
		return owned.entry(k, k.Name)
	case accepted.IsExact(k.KnownDefect):
		return owned.exact(k)
	case k.Signatures != "":
		k.Signatures = accepted.Add(k.Signatures, accepted.Split(owned.signaturesFor(k))...)
	}
	return k
}

// eased returns the enumerated cases that need least to show a defect, if that is less than its entry says. Other seeds
// are left to the count, since chance decides whether one of them meets a narrow race. All faults of a case count here,
// also those that did not reach its violation, since the entries of 2dcf3828 counted them.
func (c *entryCheck) eased(k campaign.KnownDefect, owned occurrences) occurrences {
	eased := owned.where(func(x occurrence) bool {
		needed := cmp.Or(x.Injected, x.Needs)
		acceptsUnderOtherName := func(other campaign.KnownDefect) bool {
			return other.Name != k.Name && accepted.Match(other.KnownDefect, x.seed()) >= accepted.Renamed &&
				!accepted.Eased(other.KnownDefect, needed)
		}
		return c.whole && x.row.Scenario.Cases == scenarios.Enumerated && accepted.Eased(k.KnownDefect, needed) &&
			!x.isLate() && !slices.ContainsFunc(c.entries, acceptsUnderOtherName)
	})
	least := eased.exact(k).Needs
	return eased.where(func(x occurrence) bool { return x.Needs == least })
}

// recurs reports whether the name of an entry occurs with a listed signature, for whichever entry that counts.
func (c *entryCheck) recurs(k campaign.KnownDefect) bool {
	return c.all.where(func(x occurrence) bool {
		return accepted.Match(k.KnownDefect, x.seed()) == accepted.Listed
	}).inSuite()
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
	covers := func(x occurrence) bool { return accepted.Match(k.KnownDefect, x.seed()) >= accepted.Renamed }
	signature := func(x occurrence) string { return accepted.SignatureFor(k.KnownDefect, x.seed()) }
	listed := owned.where(func(x occurrence) bool {
		return covers(x) && signature(x) != "" && signature(x) != cause.Unattributed && x.Source != ""
	})
	elsewhere := func(x occurrence) bool {
		return !slices.ContainsFunc(listed, func(known occurrence) bool { return known.Source == x.Source })
	}
	listedBugs := slices.Concat(slices.DeleteFunc(owned.named(k.Name).byBug(k.Name), func(bug occurrences) bool {
		return !slices.ContainsFunc(listed, func(x occurrence) bool { return bug.has(x.Defect) })
	})...)
	uncovered := owned.where(func(x occurrence) bool { return !covers(x) })
	early := owned.where(func(x occurrence) bool {
		alike := func(other occurrence) bool { return signature(other) == signature(x) }
		return slices.ContainsFunc(uncovered, alike) && !x.isLate()
	})
	for _, x := range uncovered {
		if listedBugs.has(x.Defect) && accepted.CoversPlace(k.KnownDefect, x.seed()) {
			related = append(related, x)
			continue
		}
		same := early.where(func(other occurrence) bool { return signature(other) == signature(x) })
		if len(same) == 0 {
			related = append(related, x)
			continue
		}
		if slices.ContainsFunc(same, elsewhere) || c.counts(k) && same.sampledFor(k) > accepted.Limit(0) ||
			!accepted.MayBeRelated(k.KnownDefect, x.seed()) {
			unlisted = append(unlisted, x)
		} else {
			related = append(related, x)
		}
	}
	return unlisted, related
}

// successors returns an entry for each name that the seeds of an entry have now.
func (c *entryCheck) successors(k campaign.KnownDefect, seeds occurrences) (all []campaign.KnownDefect) {
	for _, x := range seeds {
		named := func(other campaign.KnownDefect) bool { return other.Name == x.Name }
		if slices.ContainsFunc(all, named) {
			continue
		}
		next := k
		if i := slices.IndexFunc(c.entries, named); i >= 0 {
			next.KnownDefect = c.entries[i].KnownDefect
		}
		all = append(all, c.all.named(x.Name).entry(next, x.Name))
	}
	slices.SortFunc(all, func(a, b campaign.KnownDefect) int { return cmp.Compare(a.Name, b.Name) })
	return all
}
