package jobs

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/keys"
	"github.com/picklock-dev/picklock/checker/facts/tolerance"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/exclusion"
	"github.com/picklock-dev/picklock/checker/timeline"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// duty is one that a loop has done.
type duty struct {
	client, position int
	time             time.Duration
}

func duties(tl *timeline.Timeline) (all []duty) {
	for i := range tl.Events {
		if e := &tl.Events[i]; e.F == history.Duty && e.ByClient() {
			all = append(all, duty{tl.ClientNumber(e.Process), i, e.Time})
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

// CheckTurns finds the duty going from A to B, back to A and to B again within one lease. One late duty of a former
// leader is no violation, since it may have been paused after it had looked at its lease.
func CheckTurns(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	duties := duties(tl)
	all, exempted, continues := leaderChanges(duties), exclusion.Excused{}, none
	ends := endsOfTurns(tl, all)
	for i := 0; i+2 < len(all); i++ {
		first, last := all[i], all[i+2]
		if first.from.client != last.from.client || first.to.client != last.to.client ||
			last.to.time-first.from.time > tl.Header.Lease || gaveUpLead(tl, first.to.client, all[i+1]) ||
			gaveUpLead(tl, last.from.client, last) {
			continue
		}
		describe := func(f *findings.List) {
			turns := findings.Violation{Kind: findings.KindTurns, Key: tl.Header.Lock, From: first.from.time, To: last.to.time}
			f.Add(turns, []int{first.from.position, first.to.position, all[i+1].to.position, last.to.position},
				[]int{first.from.client, first.to.client}, "%s and %s did the duty in turns %s%s", tl.ClientName(first.from.client),
				tl.ClientName(first.to.client), quantity.Span(turns.From, turns.To), furtherTurns(tl, all[ends[i+2]], last))
		}
		row := excuseOfTurns(tl, first, last)
		if row == nil || !tl.Header.Excuses() {
			describe(f)
		} else if i != continues { // an unbroken series of turns is one overlap
			exempted.Add(row, describe)
		}
		continues = i + 1
	}
	if len(duties) == 0 {
		return findings.Undecided(noDuty)
	}
	return exclusion.WithExcuses(tl, findings.Pass("%s", exempted.Or("no two machines took turns at the duty")), exempted)
}

// endsOfTurns gives for each change the last one up to which the same two go on taking turns.
func endsOfTurns(tl *timeline.Timeline, all []leaderChange) []int {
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
func furtherTurns(tl *timeline.Timeline, end, cited leaderChange) string {
	switch {
	case end == cited:
		return ""
	case tl.TimeAt(len(tl.Events))-end.to.time <= end.to.time-end.from.time+tl.Header.Lease/2:
		return ", and went on until the run ended at " + quantity.Seconds(tl.TimeAt(len(tl.Events)))
	}
	return ", and went on until " + quantity.Seconds(end.to.time)
}

// excuseOfTurns is the limitation of a server that ended a lease early, if the former leader cannot have noticed yet.
func excuseOfTurns(tl *timeline.Timeline, first, last leaderChange) *exclusion.Exemption {
	lease := tl.Header.Lease + tolerance.Clock(tl.Header.Lease)
	for _, e := range tl.EarlyEnds {
		for _, d := range []duty{last.from, last.to} {
			if e.Time <= first.to.time && e.Reaches(tl.Clients[d.client].Node) &&
				min(last.from.time, last.to.time) <= exclusion.AfterRunning(tl, d.client, e.Time, lease) {
				return exclusion.RowOf(tl, e)
			}
		}
	}
	return nil
}

// CheckChanges finds a change of the leader before the first fault, or once the loops have had their time to recover.
func CheckChanges(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	calm, settled := tl.FirstFault(), time.Duration(timeline.Forever)
	if tl.Healed != none && options.LivenessBound > 0 && len(tl.Impacts.Before(tl.Healed)) == len(tl.Impacts) {
		settled = tl.Events[tl.Healed].Time + options.LivenessBound + tl.Header.Lease
	}
	duties, steady := duties(tl), 0
	for i := 1; i < len(duties); i++ {
		from, to := duties[i-1], duties[i]
		switch {
		case to.position > calm && from.time < settled:
		case from.client == to.client:
			steady++
		default:
			why := "with no fault to explain it"
			if to.position > calm {
				why = findings.Sentence("although the faults were over at %s", tl.TimeAt(tl.Healed))
			}
			f.Add(findings.Violation{Kind: findings.KindLeaderChanged, Key: tl.Header.Lock, From: from.time, To: to.time},
				[]int{from.position, to.position}, []int{from.client, to.client},
				"%s did the duty at %s and %s at %s, %s", tl.ClientName(from.client), from.time,
				tl.ClientName(to.client), to.time, why)
		}
	}
	if steady == 0 {
		return findings.Undecided("the duty was not done twice in a time without faults")
	}
	return findings.Pass("the leader did not change without a fault")
}

// CheckStops finds a duty of a loop that was told to stop and has returned.
func CheckStops(tl *timeline.Timeline, _ findings.Options, f *findings.List) findings.Verdict {
	stopped, duties := 0, duties(tl)
	for _, c := range tl.Owners.Calls() {
		if c.Stop == none || !c.Returned {
			continue
		}
		stopped++
		client, returned := tl.Caller(c), tl.TimeAt(c.End)
		if k := slices.IndexFunc(duties, func(d duty) bool { return d.client == client && d.time > returned }); k >= 0 {
			f.Add(findings.Violation{Kind: findings.KindDutyAfterStop, Key: tl.Header.Lock, From: returned, To: duties[k].time},
				[]int{c.Stop, c.End, duties[k].position}, []int{tl.Caller(c)},
				"%s did the duty at %s, although its loop was stopped and had returned at %s", tl.ClientName(tl.Caller(c)),
				duties[k].time, returned)
		}
	}
	if stopped == 0 {
		return findings.Undecided("no loop returned after a stop")
	}
	return findings.Pass("%s returned after a stop, and did no duty then", quantity.Plural(stopped, "loop"))
}

// CheckDuties finds a time after the heal, longer than the bound, in which nobody did the duty.
func CheckDuties(tl *timeline.Timeline, options findings.Options, f *findings.List) findings.Verdict {
	duties := duties(tl)
	var loops []*keys.Call // that no fault has ended; one that ends by itself has only itself to blame
	for _, c := range tl.Owners.Calls() {
		crashed := tl.Clients[tl.Caller(c)].Crashed
		if c.Stop == none && (crashed == none || tl.Events[crashed].Command == history.Exited) {
			loops = append(loops, c)
		}
	}
	switch {
	case len(duties) == 0 && !knownToWork(tl):
		return findings.Undecided(noDuty)
	case tl.Live == none || options.LivenessBound == 0:
		return findings.Undecided("the history has no heal, or no bound was given")
	case len(loops) == 0:
		return findings.Undecided("faults ended all loops")
	}
	from, last, periods := max(tl.Events[tl.Live].Time, tl.TimeAt(loops[0].Begin)), none, 0
	for _, d := range append(duties, duty{none, none, tl.TimeAt(len(tl.Events))}) {
		if d.time > tl.Header.Resends.Due(from, options.LivenessBound) {
			var clients []int
			for _, c := range loops {
				clients = append(clients, tl.Caller(c))
			}
			v := findings.Violation{Kind: findings.KindNoDuty, Key: tl.Header.Lock, From: from, To: d.time}
			f.Add(v, []int{last}, clients[max(len(clients)-3, 0):],
				"nobody did the duty %s, when no fault was left%s; it must be done within %s", quantity.Span(v.From, v.To),
				findings.ButForLoss(tl), options.LivenessBound)
		}
		if d.time > from && d.client != none {
			from, periods = d.time, periods+1
		}
		last = d.position
	}
	if periods == 0 {
		return findings.Undecided("the run ended before a duty was due")
	}
	return findings.Pass("the duty was done in time after the heal")
}

// gaveUpLead reports whether a client removed a key or a node between two duties.
func gaveUpLead(tl *timeline.Timeline, client int, c leaderChange) bool {
	return tl.Owners.GaveUp(tl.Clients[client].Node, c.from.position, c.to.position)
}
