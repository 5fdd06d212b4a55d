package checker

import (
	"iter"
	"slices"
	"sort"
	"time"
)

// openClaims are the claims of a lock that are open at one time. A history whose holds are never released has
// thousands. Claims that ask for the same are grouped, so that only a list of rivals costs time for each of them.
type openClaims struct {
	tl     *Timeline
	all    []claim // in the order of their starts
	groups []claimGroup
}

// claimGroup has open claims that the conflict rule cannot tell apart. They end in the order of members.
type claimGroup struct {
	access
	endless bool  // nothing has ended them
	members []int // indexes into openClaims.all
}

// entries yields each claim that lasted, with those that were open when it began.
func (tl *Timeline) entries(claims []claim) iter.Seq2[*claim, *openClaims] {
	return func(yield func(*claim, *openClaims) bool) {
		open := &openClaims{tl: tl, all: claims}
		for i := range claims {
			c := &claims[i]
			if c.empty() {
				continue
			}
			open.dropEnded(c.start.time)
			if !yield(c, open) {
				return
			}
			open.add(i)
		}
	}
}

// conflicts yields each claim that began against the rule, with those that were open then.
func (tl *Timeline) conflicts(claims []claim) iter.Seq2[*claim, *openClaims] {
	return func(yield func(*claim, *openClaims) bool) {
		for c, open := range tl.entries(claims) {
			if !tl.leavesRoom(c.access, open.permitsTaken(c)) && !yield(c, open) {
				return
			}
		}
	}
}

func (o *openClaims) dropEnded(now time.Duration) {
	for i := range o.groups {
		g := &o.groups[i]
		for len(g.members) > 0 && o.all[g.members[0]].over(now) {
			g.members = g.members[1:]
		}
	}
	o.groups = slices.DeleteFunc(o.groups, func(g claimGroup) bool { return len(g.members) == 0 })
}

func (o *openClaims) add(index int) {
	c := &o.all[index]
	kind, endless := c.access, c.ending == EndsNot
	if !o.tl.readers {
		kind.process = 0 // it only lets a writer read as well
	}
	i := slices.IndexFunc(o.groups, func(g claimGroup) bool { return g.access == kind && g.endless == endless })
	if i < 0 {
		i, o.groups = len(o.groups), append(o.groups, claimGroup{access: kind, endless: endless})
	}
	g := &o.groups[i]
	at := sort.Search(len(g.members), func(k int) bool { return c.end.before(o.all[g.members[k]].end) })
	g.members = slices.Insert(g.members, at, index)
}

func (o *openClaims) isEmpty() bool { return len(o.groups) == 0 }

// permitsTaken is how many permits the rivals of a claim have.
func (o *openClaims) permitsTaken(c *claim) (n int) {
	for _, g := range o.groups {
		n += len(g.members) * c.takenBy(g.access)
	}
	return n
}

// count is the number of open claims whose access matches.
func (o *openClaims) count(matches func(access) bool) (n int) {
	for _, g := range o.groups {
		if matches(g.access) {
			n += len(g.members)
		}
	}
	return n
}

// rivalsOf lists the rivals of a claim in the order of their starts.
func (o *openClaims) rivalsOf(c *claim) []*claim { return o.lastRivalsOf(c, len(o.all)) }

// lastRivalsOf takes from each group only so many, which end last.
func (o *openClaims) lastRivalsOf(c *claim, most int) []*claim {
	var indexes []int
	for _, g := range o.groups {
		if c.rivals(g.access) {
			indexes = append(indexes, g.members[max(len(g.members)-most, 0):]...)
		}
	}
	slices.Sort(indexes)
	rivals := make([]*claim, len(indexes))
	for k, index := range indexes {
		rivals[k] = &o.all[index]
	}
	return rivals
}

// conflictEnd is when a claim, or enough of its rivals, had ended. With three permits, that is when the third last
// rival ends, so the earlier ones do not matter.
func (o *openClaims) conflictEnd(c *claim) instant {
	rivals := o.lastRivalsOf(c, o.tl.permits())
	slices.SortFunc(rivals, func(x, y *claim) int { return x.end.compare(y.end) })
	last := sort.Search(len(rivals), func(k int) bool { return o.tl.admits(c.access, rivals[k+1:]) })
	return earlier(c.end, rivals[last].end)
}
