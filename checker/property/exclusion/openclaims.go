package exclusion

import (
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/picklock-dev/picklock/checker/timeline"
)

// openClaims are the claims of a lock that are open at one time. A history whose holds are never released has
// thousands. Claims that ask for the same are grouped, so that only a list of rivals costs time for each of them.
type openClaims struct {
	tl     *timeline.Timeline
	all    []timeline.Claim // in the order of their starts
	groups []claimGroup
}

// claimGroup has open claims that the conflict rule cannot tell apart. They end in the order of members.
type claimGroup struct {
	timeline.Access
	endless bool  // nothing has ended them
	members []int // indexes into openClaims.all
}

// entries yields each claim that lasted, with those that were open when it began.
func entries(tl *timeline.Timeline, claims []timeline.Claim) iter.Seq2[*timeline.Claim, *openClaims] {
	return func(yield func(*timeline.Claim, *openClaims) bool) {
		open := &openClaims{tl: tl, all: claims}
		for i := range claims {
			c := &claims[i]
			if c.Empty() {
				continue
			}
			open.dropEnded(c.Start.Time)
			if !yield(c, open) {
				return
			}
			open.add(i)
		}
	}
}

// Conflicts yields each claim that began against the rule, with those that were open then.
func Conflicts(tl *timeline.Timeline, claims []timeline.Claim) iter.Seq2[*timeline.Claim, *openClaims] {
	return func(yield func(*timeline.Claim, *openClaims) bool) {
		for c, open := range entries(tl, claims) {
			if !leavesRoom(tl, c.Access, open.permitsTaken(c)) && !yield(c, open) {
				return
			}
		}
	}
}

func (o *openClaims) dropEnded(now time.Duration) {
	for i := range o.groups {
		g := &o.groups[i]
		for len(g.members) > 0 && o.all[g.members[0]].Over(now) {
			g.members = g.members[1:]
		}
	}
	o.groups = slices.DeleteFunc(o.groups, func(g claimGroup) bool { return len(g.members) == 0 })
}

func (o *openClaims) add(index int) {
	c := &o.all[index]
	kind, endless := c.Access, c.Ending == timeline.EndsNot
	if !o.tl.Readers {
		kind.Process = 0 // it only lets a writer read as well
	}
	i := slices.IndexFunc(o.groups, func(g claimGroup) bool { return g.Access == kind && g.endless == endless })
	if i < 0 {
		i, o.groups = len(o.groups), append(o.groups, claimGroup{Access: kind, endless: endless})
	}
	g := &o.groups[i]
	at := sort.Search(len(g.members), func(k int) bool { return c.End.Before(o.all[g.members[k]].End) })
	g.members = slices.Insert(g.members, at, index)
}

func (o *openClaims) isEmpty() bool { return len(o.groups) == 0 }

// permitsTaken is how many permits the rivals of a claim have.
func (o *openClaims) permitsTaken(c *timeline.Claim) (n int) {
	for _, g := range o.groups {
		n += len(g.members) * c.TakenBy(g.Access)
	}
	return n
}

// count is the number of open claims whose access matches.
func (o *openClaims) count(matches func(timeline.Access) bool) (n int) {
	for _, g := range o.groups {
		if matches(g.Access) {
			n += len(g.members)
		}
	}
	return n
}

// RivalsOf lists the rivals of a claim in the order of their starts.
func (o *openClaims) RivalsOf(c *timeline.Claim) []*timeline.Claim {
	return o.lastRivalsOf(c, len(o.all))
}

// lastRivalsOf takes from each group only so many, which end last.
func (o *openClaims) lastRivalsOf(c *timeline.Claim, most int) []*timeline.Claim {
	var indexes []int
	for _, g := range o.groups {
		if c.Rivals(g.Access) {
			indexes = append(indexes, g.members[max(len(g.members)-most, 0):]...)
		}
	}
	slices.Sort(indexes)
	rivals := make([]*timeline.Claim, len(indexes))
	for k, index := range indexes {
		rivals[k] = &o.all[index]
	}
	return rivals
}

// conflictEnd is when a claim, or enough of its rivals, had ended. With three permits, that is when the third last
// rival ends, so the earlier ones do not matter.
func (o *openClaims) conflictEnd(c *timeline.Claim) timeline.Instant {
	rivals := o.lastRivalsOf(c, o.tl.Permits())
	slices.SortFunc(rivals, func(x, y *timeline.Claim) int { return x.End.Compare(y.End) })
	last := sort.Search(len(rivals), func(k int) bool { return Admits(o.tl, c.Access, rivals[k+1:]) })
	return timeline.Earlier(c.End, rivals[last].End)
}
