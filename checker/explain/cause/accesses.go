package cause

import (
	"cmp"
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// mostAccesses is how many reads and writes stand in for a cause: enough for two calls that race on two keys.
const mostAccesses = 6

// LastAccesses lists the reads and writes that led up to a violation whose cause is not known. They name no defect.
func (d *Data) LastAccesses(v checker.Violation) []Clause {
	all := d.accesses(v)
	written := map[string]bool{}
	for _, c := range all {
		written[c.Member] = written[c.Member] || c.Fact == DataWrite
	}
	var last []Clause
	for _, c := range slices.Backward(all) {
		if v.Kind == findings.KindNeedlessError && !slices.Contains(v.Nodes, machineOf(c)) {
			continue
		}
		// What is read after the last write cannot have broken an invariant.
		idle := v.Kind == findings.KindBrokenInvariant && len(last) == 0 && c.Fact == DataRead
		if written[c.Member] && !idle && len(last) < mostAccesses {
			last = append(last, c)
		}
	}
	slices.Reverse(last)
	return last
}

func machineOf(access Clause) string {
	if access.Request != nil {
		return access.Request.Client
	}
	return access.Event.Node
}

// accesses are those to the data for an invariant, to anything for an error, and otherwise to the lock.
func (d *Data) accesses(v checker.Violation) (all []Clause) {
	ofLock := v.Kind != findings.KindBrokenInvariant
	ofData := !ofLock || v.Kind == findings.KindNeedlessError || v.Kind == findings.KindRepeated
	add := func(c Clause, writes bool) {
		if writes {
			c.Fact = DataWrite
		}
		if c.To <= StateTime(v) {
			all = append(all, c)
		}
	}
	for i := range d.History.Events {
		if e := &d.History.Events[i]; e.F == history.Access && ofData {
			c := Clause{Fact: DataRead, Event: e, Member: e.Key, To: e.Time}
			if stack := d.Log.Entered[e.Index]; len(stack) > 0 {
				c.Source = stack[0]
			}
			add(c, e.Accepted)
		}
	}
	for _, e := range d.Entries {
		if e.Kind != evidence.Executed || e.Error != "" || slices.Equal(e.Items, []string{"QUEUED"}) {
			continue
		}
		for _, s := range d.Slots {
			isLock := d.IsLockKey(s.Key)
			relevant := isLock && ofLock || !isLock && ofData || !d.Index.LockKnown()
			if writes := e.Written(s.Key) != nil; relevant && (writes || e.Mentions(s.Key)) {
				c := d.of(DataRead, e)
				c.Member, c.To = s.Key, e.Time
				add(c, writes)
				break
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Clause) int { return cmp.Compare(a.To, b.To) })
	return all
}
