package checker

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// duty is one that a loop has done.
type duty struct {
	client, position int
	time             time.Duration
}

func (tl *Timeline) duties() (all []duty) {
	for i := range tl.Events {
		if e := &tl.Events[i]; e.F == history.Duty && e.ByClient() {
			all = append(all, duty{tl.clientNumber(e.Process), i, e.Time})
		}
	}
	return all
}

// leaderChange is a duty that follows one of another process.
type leaderChange struct{ from, to duty }

func leaderChanges(duties []duty) (all []leaderChange) {
	for i := 1; i < len(duties); i++ {
		if duties[i].client != duties[i-1].client {
			all = append(all, leaderChange{duties[i-1], duties[i]})
		}
	}
	return all
}

const noDuty = "no loop did the duty"

// judgeTurns finds the duty going from A to B, back to A and to B again within one lease. One late duty of a former
// leader is no violation, since it may have been paused after it had looked at its lease.
func (tl *Timeline) judgeTurns(_ Options, f *findings) Verdict {
	duties := tl.duties()
	all, exempted, continues := leaderChanges(duties), excuses{}, none
	ends := tl.endsOfTurns(all)
	for i := 0; i+2 < len(all); i++ {
		first, last := all[i], all[i+2]
		if first.from.client != last.from.client || first.to.client != last.to.client ||
			last.to.time-first.from.time > tl.Header.Lease || tl.gaveUpLead(first.to.client, all[i+1]) ||
			tl.gaveUpLead(last.from.client, last) {
			continue
		}
		describe := func(f *findings) {
			turns := Violation{Kind: KindTurns, Key: tl.Header.Lock, From: first.from.time, To: last.to.time}
			f.add(turns, []int{first.from.position, first.to.position, all[i+1].to.position, last.to.position},
				[]int{first.from.client, first.to.client}, "%s and %s did the duty in turns %s%s", tl.name(first.from.client),
				tl.name(first.to.client), quantity.Span(turns.From, turns.To), tl.furtherTurns(all[ends[i+2]], last))
		}
		row := tl.excuseOfTurns(first, last)
		if row == nil || !tl.Header.Excuses() {
			describe(f)
		} else if i != continues { // an unbroken series of turns is one overlap
			exempted.add(row, describe)
		}
		continues = i + 1
	}
	if len(duties) == 0 {
		return unknown(noDuty)
	}
	return tl.withExcuses(holds("%s", exempted.or("no two machines took turns at the duty")), exempted)
}

// endsOfTurns gives for each change the last one up to which the same two go on taking turns.
func (tl *Timeline) endsOfTurns(all []leaderChange) []int {
	ends := make([]int, len(all))
	for i := range slices.Backward(all) {
		ends[i] = i
		if i+1 < len(all) && all[i+1].to.client == all[i].from.client && all[i+1].to.time-all[i].to.time <= tl.Header.Lease {
			ends[i] = ends[i+1]
		}
	}
	return ends
}

// furtherTurns tells a brief overlap from one that nothing has ended.
func (tl *Timeline) furtherTurns(end, cited leaderChange) string {
	switch {
	case end == cited:
		return ""
	case tl.timeAt(len(tl.Events))-end.to.time <= end.to.time-end.from.time+tl.Header.Lease/2:
		return ", and went on until the run ended at " + quantity.Seconds(tl.timeAt(len(tl.Events)))
	}
	return ", and went on until " + quantity.Seconds(end.to.time)
}

// excuseOfTurns is the limitation of a server that ended a lease early, if the former leader cannot have noticed yet.
func (tl *Timeline) excuseOfTurns(first, last leaderChange) *exemption {
	lease := tl.Header.Lease + tolerance.Clock(tl.Header.Lease)
	for _, e := range tl.earlyEnds {
		for _, d := range []duty{last.from, last.to} {
			if e.Time <= first.to.time && e.Reaches(tl.clients[d.client].node) &&
				min(last.from.time, last.to.time) <= tl.afterRunning(d.client, e.Time, lease) {
				return tl.rowOf(e)
			}
		}
	}
	return nil
}

// judgeChanges finds a change of the leader before the first fault, or once the loops have had their time to recover.
func (tl *Timeline) judgeChanges(options Options, f *findings) Verdict {
	calm, settled := tl.firstFault(), time.Duration(forever)
	if tl.healed != none && options.LivenessBound > 0 && len(tl.impacts.Before(tl.healed)) == len(tl.impacts) {
		settled = tl.Events[tl.healed].Time + options.LivenessBound + tl.Header.Lease
	}
	duties, steady := tl.duties(), 0
	for i := 1; i < len(duties); i++ {
		from, to := duties[i-1], duties[i]
		switch {
		case to.position > calm && from.time < settled:
		case from.client == to.client:
			steady++
		default:
			why := "with no fault to explain it"
			if to.position > calm {
				why = sentence("although the faults were over at %s", tl.timeAt(tl.healed))
			}
			f.add(Violation{Kind: KindLeaderChanged, Key: tl.Header.Lock, From: from.time, To: to.time},
				[]int{from.position, to.position}, []int{from.client, to.client},
				"%s did the duty at %s and %s at %s, %s", tl.name(from.client), from.time,
				tl.name(to.client), to.time, why)
		}
	}
	if steady == 0 {
		return unknown("the duty was not done twice in a time without faults")
	}
	return holds("the leader did not change without a fault")
}

// judgeStops finds a duty of a loop that was told to stop and has returned.
func (tl *Timeline) judgeStops(_ Options, f *findings) Verdict {
	stopped, duties := 0, tl.duties()
	for _, c := range tl.owners.Calls() {
		if c.Stop == none || !c.Returned {
			continue
		}
		stopped++
		client, returned := tl.caller(c), tl.timeAt(c.End)
		if k := slices.IndexFunc(duties, func(d duty) bool { return d.client == client && d.time > returned }); k >= 0 {
			f.add(Violation{Kind: KindDutyAfterStop, Key: tl.Header.Lock, From: returned, To: duties[k].time},
				[]int{c.Stop, c.End, duties[k].position}, []int{tl.caller(c)},
				"%s did the duty at %s, although its loop was stopped and had returned at %s", tl.name(tl.caller(c)),
				duties[k].time, returned)
		}
	}
	if stopped == 0 {
		return unknown("no loop returned after a stop")
	}
	return holds("%s returned after a stop, and did no duty then", quantity.Plural(stopped, "loop"))
}

// judgeDuties finds a time after the heal, longer than the bound, in which nobody did the duty.
func (tl *Timeline) judgeDuties(options Options, f *findings) Verdict {
	duties := tl.duties()
	var loops []*keys.Call // that no fault has ended; one that ends by itself has only itself to blame
	for _, c := range tl.owners.Calls() {
		crashed := tl.clients[tl.caller(c)].crashed
		if c.Stop == none && (crashed == none || tl.Events[crashed].Command == history.Exited) {
			loops = append(loops, c)
		}
	}
	switch {
	case len(duties) == 0 && !tl.knownToWork():
		return unknown(noDuty)
	case tl.live == none || options.LivenessBound == 0:
		return unknown("the history has no heal, or no bound was given")
	case len(loops) == 0:
		return unknown("faults ended all loops")
	}
	from, last, periods := max(tl.Events[tl.live].Time, tl.timeAt(loops[0].Begin)), none, 0
	for _, d := range append(duties, duty{none, none, tl.timeAt(len(tl.Events))}) {
		if d.time > tl.Header.Resends.Due(from, options.LivenessBound) {
			var clients []int
			for _, c := range loops {
				clients = append(clients, tl.caller(c))
			}
			v := Violation{Kind: KindNoDuty, Key: tl.Header.Lock, From: from, To: d.time}
			f.add(v, []int{last}, clients[max(len(clients)-3, 0):],
				"nobody did the duty %s, when no fault was left%s; it must be done within %s", quantity.Span(v.From, v.To),
				tl.butForLoss(), options.LivenessBound)
		}
		if d.time > from && d.client != none {
			from, periods = d.time, periods+1
		}
		last = d.position
	}
	if periods == 0 {
		return unknown("the run ended before a duty was due")
	}
	return holds("the duty was done in time after the heal")
}

// gaveUpLead reports whether a client removed a key or a node between two duties.
func (tl *Timeline) gaveUpLead(client int, c leaderChange) bool {
	return tl.owners.GaveUp(tl.clients[client].node, c.from.position, c.to.position)
}
