package decide

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// LongHold is what a lock did while one client held it for several leases.
type LongHold struct {
	// Renewal is the command with which it extended the hold; "" if it did not.
	Renewal string
	// Err says why the run could not be finished.
	Err error
}

// MayHideRenewal reports whether a lock could renew its holds without declaring it.
func MayHideRenewal(lock campaign.Description) bool {
	g := lock.Guarantees
	return !g.Renewed && subject.Declared(g) == subject.Lock && lock.Backend != scenarios.ZooKeeperMachine
}

// NeedsLongHold reports whether a lock's result depends on Options.LongHolds. That is so if its rows can pass, and it
// may hide its renewal.
func (o Options) NeedsLongHold(rows []*campaign.Row, lock campaign.Description) bool {
	return MayHideRenewal(lock) && passes(o.copies(rows), lock)
}

// passes reports whether nothing so far speaks against a lock.
func passes(rows []*campaign.Row, lock campaign.Description) bool {
	return campaign.FirstCatch(rows) == nil && sum(Of(rows, lock.Name)).Conclusion == campaign.AsExpected
}

// requireDeclarations objects to the first row of a lock that passes only because a check was switched off.
func (o Options) requireDeclarations(rows []*campaign.Row) {
	for _, lock := range o.Locks {
		if !passes(rows, lock) {
			continue
		}
		own := Of(rows, lock.Name)
		err := cmp.Or(checkDraft(lock), CheckRenewal(o.LongHolds[lock.Name], lock), checkCleanUp(own, lock),
			checkInvariant(own))
		if err != nil {
			leaveUnknown(own[0], campaign.KindUntested, err.Error())
		}
	}
}

// CheckRenewal returns an error if a lock extends its holds without declaring it. The suite would pass such a lock
// without testing its renewal.
func CheckRenewal(hold LongHold, lock campaign.Description) error {
	if hold.Err != nil {
		return fmt.Errorf("a single long hold could not be finished: %w", hold.Err)
	} else if hold.Renewal == "" {
		return nil
	}
	option := "Renews"
	if lock.Test == "" { // not a Go test
		option = "the option renews"
	}
	return fmt.Errorf("the lock renews its holds (%s): set %s, or only the first lease of each hold is checked",
		hold.Renewal, option)
}

// checkDraft keeps a generated adapter from passing: with the wrong work, a broken job has no defect to find.
func checkDraft(lock campaign.Description) error {
	if lock.Draft == "" {
		return nil
	}
	return errors.New("a draft cannot pass: " + lock.Draft)
}

// checkInvariant keeps a job from passing if its invariant has only seen the memory of one process.
func checkInvariant(rows []*campaign.Row) error {
	if !ReadsNoData(rows) {
		return nil
	}
	return errors.New("the invariant never read m.store or a server, so it cannot see what other machines did: keep " +
		"the data that it checks in m.store, or move an assertion about one process into the call and remove or " +
		"rename invariant")
}

// checkCleanUp returns an error if a lock declares that it cleans up, and its fixed lease made every scenario for that
// too short to tell a cleanup from an expiry.
func checkCleanUp(rows []*campaign.Row, lock campaign.Description) error {
	if !lock.Guarantees.CleansUp {
		return nil
	}
	without := lock
	without.Guarantees.CleansUp = false
	general, untested := without.Suite(), false
	for _, row := range rows {
		if slices.ContainsFunc(general, func(s *scenarios.Scenario) bool { return s.Name == row.Scenario.Name }) {
			continue
		}
		if untested = row.Showing(scenarios.FixedLease).Seeds > 0; !untested {
			return nil
		}
	}
	if !untested {
		return nil
	}
	return fmt.Errorf("the lock's cleanup was not checked, because it keeps a lease of %v where a long one is needed: "+
		"take the lease from the machine, or do not declare that it cleans up", lock.Lease)
}
