package laws

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// This file is a second opinion on sweep.csv. It follows docs/reference/output.md in the plainest way, and shares no
// code with the packages measure, checker or anomaly. It knows one key, and no re-entry.

// row has the numbers of a line of a CSV. A missing value is NaN.
type row map[string]float64

var missing = math.NaN()

// acquire is a call that asks for the lock. Its result is "" if it never returned.
type acquire struct {
	*history.Event

	result  history.Type
	until   time.Duration
	last    int64 // the index of the event that ended it
	waiting bool  // it is a wait
}

func (a *acquire) granted() bool { return a.result == history.OK }

type hold struct {
	by       *acquire
	from, to time.Duration
	resumed  bool // by a late renewal
}

// recount is a run as the second opinion reads it.
type recount struct {
	*runner.Outcome

	header   *history.Header
	events   []history.Event
	acquires []*acquire
	holds    []*hold
	end      time.Duration

	steady   bool
	from, to time.Duration // the span
	grants   []*acquire    // of the span
	counted  []*acquire    // the calls of the span

	columns                      row
	waits, unfinished, handoffs  []float64
	queuedSeconds, waitedSeconds float64
}

func newRecount(o *runner.Outcome, steady bool) *recount {
	r := &recount{Outcome: o, header: &o.Timeline.Header, events: o.Timeline.Events, steady: steady, columns: row{}}
	if o.Unrecovered { // the calls of the recovery check follow
		r.events = r.events[:1+slices.IndexFunc(r.events, func(e history.Event) bool { return e.F == history.WorkloadEnd })]
	}
	r.end = r.events[len(r.events)-1].Time
	r.readAcquires()
	r.readHolds()
	r.findSpan()
	r.countLoad()
	if r.header.Loop != nil {
		r.countDuties()
		return r
	}
	r.countCalls()
	r.countWaits()
	r.countHandoffs()
	r.countOvertakes()
	r.countOverlaps()
	r.countFairness()
	r.checkLittlesLaw()
	return r
}

func isAcquire(e *history.Event) bool { return e.F == history.Acquire || e.F == history.TryAcquire }

func (r *recount) readAcquires() {
	open := map[int]*acquire{}
	for i := range r.events {
		switch e, a := &r.events[i], open[r.events[i].Process]; {
		case isAcquire(e) && e.Type == history.Invoke:
			a = &acquire{Event: e, until: r.end, last: math.MaxInt64, waiting: e.F == history.Acquire || e.Wait > 0}
			open[e.Process], r.acquires = a, append(r.acquires, a)
		case a != nil && (isAcquire(e) || e.F == history.Crash):
			a.until, a.last = e.Time, e.Index
			delete(open, e.Process)
			if isAcquire(e) {
				a.result = e.Type
				a.waiting = a.waiting && !slices.Contains(r.Skipped, a.Index)
			}
		}
	}
}

func (r *recount) readHolds() {
	for _, a := range r.acquires {
		if a.granted() {
			r.readHold(a)
		}
	}
	slices.SortStableFunc(r.holds, func(a, b *hold) int {
		return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.by.last, b.by.last))
	})
}

// readHold follows a holder until it releases, crashes or learns of a loss. It does not hold beyond its deadline.
func (r *recount) readHold(a *acquire) {
	h, deadline := &hold{by: a, from: a.until}, time.Duration(0)
	finish := func(at time.Duration) {
		h.to = max(min(at, cmp.Or(deadline, at)), h.from)
		r.holds = append(r.holds, h)
	}
	for _, e := range r.events {
		switch {
		case e.Process != a.Process || e.Index < a.last:
		case e.F == history.Release, e.F == history.Lost, e.F == history.Crash:
			finish(e.Time)
			return
		case e.Index == a.last:
			deadline = e.Deadline
		case e.F == history.Renew && e.Deadline > e.Time:
			if deadline != 0 && deadline <= e.Time {
				finish(e.Time)
				h = &hold{by: a, from: e.Time, resumed: true}
			}
			deadline = e.Deadline
		}
	}
	finish(r.end)
}

func where[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(v T) bool { return !keep(v) })
}

func (r *recount) findSpan() {
	r.grants = where(r.acquires, (*acquire).granted)
	slices.SortFunc(r.grants, func(a, b *acquire) int { return cmp.Compare(a.last, b.last) })
	if r.steady {
		warmUp := len(r.grants) / 5
		if warmUp > 0 {
			r.from = r.grants[warmUp-1].until
		}
		r.to, r.grants = r.end, r.grants[warmUp:]
	} else if len(r.acquires) > 0 {
		r.from = r.acquires[0].Time
		for _, a := range r.acquires {
			r.to = max(r.to, a.until)
		}
		for _, h := range r.holds {
			r.to = max(r.to, h.to)
		}
		if r.header.Loop != nil {
			r.to = r.end
		}
	}
	r.counted = where(r.acquires, func(a *acquire) bool { return a.Time >= r.from || a.result == "" })
	r.columns["span_s"] = (r.to - r.from).Seconds()
}

func count[T any](all []T, is func(T) bool) float64 { return float64(len(where(all, is))) }

// endOfReleases is when the last release returned, its caller crashed, or the run ended during it.
func (r *recount) endOfReleases() (end time.Duration) {
	releasing := map[int]bool{}
	for _, e := range r.events {
		if e.F == history.Release && e.Type == history.Invoke {
			releasing[e.Process] = true
		} else if releasing[e.Process] && (e.F == history.Release || e.F == history.Crash) {
			delete(releasing, e.Process)
			end = e.Time
		}
	}
	if len(releasing) > 0 {
		return r.end
	}
	return end
}

func (r *recount) countLoad() {
	requests, wakeUps := r.Requests, r.WakeUps // the history of a run on Redis lacks its reads
	for _, e := range r.events {
		if e.F == history.Request && e.Command == "event" {
			wakeUps = append(wakeUps, e.Time)
		} else if e.F == history.Request && len(r.Requests) == 0 {
			requests = append(requests, e.Time)
		}
	}
	until := max(r.to, r.endOfReleases())
	counts := func(at time.Duration) bool { return r.from <= at && at <= until }
	r.columns["contended_requests"], r.columns["contended_wake_ups"] = count(requests, counts), count(wakeUps, counts)
	var busiest time.Duration
	for _, periods := range r.Busy {
		var busy time.Duration
		for _, p := range periods {
			busy += max(0, min(p.Max, r.to)-max(p.Min, r.from))
		}
		busiest = max(busiest, busy)
	}
	if busiest > 0 {
		r.columns["utilization"] = busiest.Seconds() / r.columns["span_s"]
	}
}

func (r *recount) countCalls() {
	grants := float64(len(r.grants))
	r.columns["got"], r.columns["contended_grants"], r.columns["re_entries"] = grants, grants, 0
	r.columns["grants_per_s"] = grants / r.columns["span_s"]
	for name, result := range map[string]history.Type{"refused": history.Fail, "unknown": history.Info, "open": ""} {
		r.columns[name] = count(r.counted, func(a *acquire) bool { return a.result == result })
	}
	most := 0.0
	for _, e := range r.events {
		if e.Time >= r.from && isAcquire(&e) {
			most = max(most, count(r.acquires, func(a *acquire) bool {
				return a.waiting && a.Index <= e.Index && e.Index < a.last
			}))
		}
	}
	r.columns["most_waiting"] = most
	since := r.from
	if !r.steady && len(r.holds) > 0 {
		since = slices.MinFunc(r.holds, func(a, b *hold) int { return cmp.Compare(a.to, b.to) }).to
	}
	r.columns["starved"] = count(r.acquires, func(a *acquire) bool {
		later := count(r.grants, func(g *acquire) bool { return g.until >= since })
		return a.waiting && a.last == math.MaxInt64 && a.Time <= since && later > 1
	})
}

// quantile is the least value that this share of all does not exceed.
func quantile(values []float64, share float64) float64 {
	for i, v := range slices.Sorted(slices.Values(values)) {
		if float64(i+1) >= share*float64(len(values))-1e-9 {
			return v
		}
	}
	return missing
}

func (r *recount) quantiles(name, unit string, values []float64) {
	for suffix, share := range map[string]float64{"_p50": 0.5, "_p99": 0.99, "_p999": 0.999, "_greatest": 1} {
		r.columns[name+suffix+unit] = quantile(values, share)
	}
}

func lengths(acquires []*acquire) (granted, unfinished []float64) {
	for _, a := range acquires {
		if a.granted() {
			granted = append(granted, (a.until - a.Time).Seconds())
		} else if a.waiting {
			unfinished = append(unfinished, (a.until - a.Time).Seconds())
		}
	}
	return granted, unfinished
}

// step is one of the Kaplan-Meier curve. Each wait that is left at its time stands for weight of all.
type step struct{ at, ended, weight float64 }

func kaplanMeier(finished, unfinished []float64) (curve []step) {
	all, surviving := slices.Concat(finished, unfinished), 1.0
	for _, at := range slices.Compact(slices.Sorted(slices.Values(finished))) {
		atRisk := count(all, func(v float64) bool { return v >= at })
		weight := surviving * float64(len(all)) / atRisk
		surviving *= 1 - count(finished, func(v float64) bool { return v == at })/atRisk
		curve = append(curve, step{at, 1 - surviving, weight})
	}
	return curve
}

// meanWait gives the waits that the curve leaves open the length of the longest.
func meanWait(finished, unfinished []float64) float64 {
	mean, ended := 0.0, 0.0
	for _, s := range kaplanMeier(finished, unfinished) {
		mean, ended = mean+s.at*(s.ended-ended), s.ended
	}
	return mean + (1-ended)*quantile(slices.Concat(finished, unfinished), 1)
}

func (r *recount) countWaits() {
	r.waits, r.unfinished = lengths(r.counted)
	r.columns["wait_greatest_s"] = quantile(r.waits, 1)
	for name, share := range map[string]float64{"p50": 0.5, "p99": 0.99, "p999": 0.999} {
		r.columns["wait_"+name+"_s"] = sample{r}.waitPercentile(share)
	}
	r.columns["unfinished"], r.columns["unfinished_greatest_s"] = float64(len(r.unfinished)), quantile(r.unfinished, 1)
	r.columns["wait_mean_s"] = meanWait(r.waits, r.unfinished)
	if readers := where(r.counted, func(a *acquire) bool { return a.Read }); len(readers) > 0 {
		r.columns["reader_wait_mean_s"] = meanWait(lengths(readers))
		r.columns["writer_wait_mean_s"] = meanWait(lengths(where(r.counted, func(a *acquire) bool { return !a.Read })))
	}
}

// blockedUntil is when the holds that began before the i-th had left room for it; -1 if they always did.
func (r *recount) blockedUntil(holds []*hold, i int) time.Duration {
	var ends []time.Duration
	for _, other := range holds[:i] {
		if !other.by.Read || !holds[i].by.Read {
			ends = append(ends, other.to)
		}
	}
	slices.Sort(ends)
	if permits := max(r.header.Permits, 1); len(ends) >= permits {
		return ends[len(ends)-permits]
	}
	return -1
}

func (r *recount) countHandoffs() {
	for i, h := range r.holds {
		freed := r.blockedUntil(r.holds, i)
		waited := slices.ContainsFunc(r.acquires, func(a *acquire) bool {
			return a.waiting && a.Time <= freed && a.until > freed && a.until >= h.from && (a == h.by || !h.by.Read)
		})
		if waited && freed <= h.from && !h.resumed && h.from > r.from {
			r.handoffs = append(r.handoffs, (h.from - freed).Seconds())
		}
	}
	r.quantiles("handoff", "_s", r.handoffs)
}

func (r *recount) countOvertakes() {
	var all []float64
	waits := where(r.counted, func(a *acquire) bool { return a.waiting })
	for i, a := range waits {
		overtakes := count(waits[i+1:], func(later *acquire) bool { return later.granted() && later.until < a.until })
		if a.granted() || overtakes > 0 {
			all = append(all, overtakes)
		}
	}
	r.quantiles("overtaken", "", all)
}

func (r *recount) countOverlaps() {
	var overlaps []float64
	var from, to time.Duration // of a job's latest overlap
	// The grant that ends a lock's run can begin an overlap, of no length.
	isLast := func(h *hold) bool { return h.from == r.end && r.header.Job == nil }
	holds, most := where(r.holds, func(h *hold) bool { return h.from < h.to || isLast(h) }), 0.0
	for i, h := range holds {
		until := min(r.blockedUntil(holds, i), h.to)
		if until < h.from || until == h.from && !isLast(h) {
			continue
		}
		most = max(most, 1+count(holds[:i], func(other *hold) bool {
			return (other.to > h.from || other.to == r.end) && (!other.by.Read || !h.by.Read)
		}))
		if r.header.Job != nil && len(overlaps) > 0 && h.from <= to {
			to = max(to, until)
			overlaps = overlaps[:len(overlaps)-1]
		} else {
			from, to = h.from, until
		}
		overlaps = append(overlaps, (to - from).Seconds())
	}
	r.columns["overlaps"] = float64(len(overlaps))
	if len(overlaps) > 0 {
		r.columns["longest_overlap_s"], r.columns["most_holders"] = slices.Max(overlaps), most
	}
}

// jain is the fairness index of the machines that asked.
func jain(asked []*acquire, share func(machine string) float64) float64 {
	var sum, squares float64
	seen := map[string]bool{}
	for _, a := range asked {
		if !seen[a.Node] {
			seen[a.Node] = true
			sum, squares = sum+share(a.Node), squares+share(a.Node)*share(a.Node)
		}
	}
	return sum * sum / squares / float64(len(seen))
}

func (r *recount) countFairness() {
	r.columns["jain_held"] = jain(r.acquires, func(machine string) (held float64) {
		for _, h := range r.holds {
			if h.by.Node == machine && h.from >= r.from {
				held += (h.to - h.from).Seconds()
			}
		}
		return held
	})
	machines := map[string]bool{}
	for _, a := range r.acquires {
		machines[a.Node] = true
	}
	size := len(r.grants)
	if r.steady {
		size, r.columns["rounds"] = min(size, 10*len(machines)), float64(len(r.grants)/len(machines))
	}
	var blocks []float64
	for i := size; size > 0 && i <= len(r.grants); i += size {
		blocks = append(blocks, jain(r.acquires, func(machine string) float64 {
			return count(r.grants[i-size:i], func(a *acquire) bool { return a.Node == machine })
		}))
	}
	r.columns["jain_grants"] = mean(blocks)
}

func mean(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}

func (r *recount) checkLittlesLaw() {
	if !r.steady {
		return
	}
	var ended, open []float64
	for _, a := range r.acquires {
		r.queuedSeconds += max(0, a.until-max(a.Time, r.from)).Seconds()
		if a.Time >= r.from && a.result == "" {
			open = append(open, (a.until - a.Time).Seconds())
		} else if a.Time >= r.from {
			ended = append(ended, (a.until - a.Time).Seconds())
		}
	}
	if arrivals := len(ended) + len(open); arrivals > 0 {
		r.waitedSeconds = float64(arrivals) * meanWait(ended, open)
	}
	r.columns["littles_law"] = r.waitedSeconds / r.queuedSeconds
}

func (r *recount) countDuties() {
	duties := where(r.events, func(e history.Event) bool { return e.F == history.Duty })
	var leaderless, gaps []float64
	takeovers := 0.0
	for i, duty := range duties {
		next := history.Event{Time: r.to, Index: math.MaxInt64, Process: duty.Process}
		if i+1 < len(duties) {
			next = duties[i+1]
		}
		gaps = append(gaps, (next.Time - duty.Time).Seconds())
		ends := where(r.events, func(e history.Event) bool {
			return e.Process == duty.Process && duty.Index < e.Index && e.Index < next.Index &&
				(e.F == history.Crash || e.F == history.Return)
		})
		if next.Process != duty.Process {
			takeovers++
			ends = append(ends, duty)
		}
		if len(ends) > 0 && ends[0].Time < r.to {
			leaderless = append(leaderless, (next.Time - ends[0].Time).Seconds())
		}
	}
	r.columns["takeovers"], r.columns["longest_leaderless_s"] = takeovers, quantile(leaderless, 1)
	r.columns["longest_duty_gap_s"] = quantile(gaps, 1)
}
