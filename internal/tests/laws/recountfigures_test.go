package laws

import (
	"math"
	"slices"
	"strings"
)

// This file is a second opinion on the CSV of each figure. It leaves out the intervals of percentiles, whose coverage
// the package chart tests.

// sample is the runs of one point.
type sample []*recount

func (r *recount) get(column string) float64 {
	value, known := r.columns[column]
	if !known {
		return missing
	}
	return value
}

func column(name string) func(*recount) float64 {
	return func(r *recount) float64 { return r.get(name) }
}

func perGrant(name string) func(*recount) float64 {
	return func(r *recount) float64 { return r.get(name) / r.get("got") }
}

// means has the figures that show a mean over runs, with the column of that mean.
var means = map[string]struct {
	column string
	of     func(*recount) float64
}{
	"throughput":   {"grants_per_s", column("grants_per_s")},
	"requests":     {"requests_per_grant", perGrant("contended_requests")},
	"wake-ups":     {"wake_ups_per_grant", perGrant("contended_wake_ups")},
	"utilization":  {"utilization", column("utilization")},
	"overlap":      {"longest_overlap_s", column("longest_overlap_s")},
	"holders":      {"most_holders", column("most_holders")},
	"jain":         {"jain_grants", column("jain_grants")},
	"overtakes":    {"most_overtakes", column("overtaken_greatest")},
	"wait-mean":    {"wait_s", column("wait_mean_s")},
	"wait-readers": {"wait_s", column("reader_wait_mean_s")},
	"wait-writers": {"wait_s", column("writer_wait_mean_s")},
	"duty-gap":     {"longest_duty_gap_s", column("longest_duty_gap_s")},
	"leaderless":   {"longest_leaderless_s", column("longest_leaderless_s")},
}

func (s sample) values(of func(*recount) float64) (all []float64) {
	for _, r := range s {
		if v := of(r); !math.IsNaN(v) && !math.IsInf(v, 0) {
			all = append(all, v)
		}
	}
	return all
}

// tooShortFor reports whether the manual leaves the point out of a figure.
func (s sample) tooShortFor(kind string) bool {
	if !s[0].steady {
		return false
	}
	rounds := slices.Min(s.values(column("rounds")))
	queued := mean(s.values(func(r *recount) float64 { return r.queuedSeconds }))
	waited := mean(s.values(func(r *recount) float64 { return r.waitedSeconds }))
	if strings.HasPrefix(kind, "wait") {
		return rounds < 2 || math.Abs(waited-queued) > queued/10
	}
	return (kind == "jain" || kind == "overtakes") && rounds < 10
}

// rows gives the lines of a figure's CSV for one point, in their order.
func (s sample) rows(kind string) []row {
	if s.tooShortFor(kind) {
		return nil
	}
	switch kind {
	case "wait":
		return slices.Concat(s.percentile(0.5), s.percentile(0.99))
	case "wait-p99":
		return s.percentile(0.99)
	case "wait-throughput":
		return s.withThroughput(s.percentile(0.5))
	case "wait-p99-throughput":
		return s.withThroughput(s.percentile(0.99))
	case "wait-cdf":
		return s.waitCurve()
	case "wait-tail":
		curve := s.waitCurve()
		for _, step := range curve {
			step["share_longer"] = 1 - step["share"]
			delete(step, "share")
		}
		return curve
	case "handoff":
		return s.handoffs()
	}
	values := s.values(means[kind].of)
	if len(values) == 0 {
		return nil
	}
	n, middle, squares := float64(len(values)), mean(values), 0.0
	for _, v := range values {
		squares += (v - middle) * (v - middle)
	}
	half := []float64{0, 12.706, 4.303}[len(values)-1] * math.Sqrt(squares/max(n-1, 1)/n)
	return []row{{
		means[kind].column: middle, "least": slices.Min(values), "greatest": slices.Max(values), "runs": n,
		"ci_low": max(middle-half, 0), "ci_high": middle + half,
	}}
}

func (s sample) pooledWaits() (finished, unfinished []float64) {
	for _, r := range s {
		finished, unfinished = append(finished, r.waits...), append(unfinished, r.unfinished...)
	}
	return finished, unfinished
}

// waitPercentile is a lower bound if the curve ends first.
func (s sample) waitPercentile(share float64) float64 {
	finished, unfinished := s.pooledWaits()
	for _, step := range kaplanMeier(finished, unfinished) {
		if step.ended >= share-1e-9 || step.weight > 10+1e-9 {
			return step.at
		}
	}
	return quantile(slices.Concat(finished, unfinished), 1)
}

func (s sample) percentile(share float64) []row {
	each := s.values(func(r *recount) float64 { return sample{r}.waitPercentile(share) })
	if len(each) == 0 {
		return nil
	}
	return []row{{
		"wait_s": s.waitPercentile(share), "least": slices.Min(each), "greatest": slices.Max(each), "runs": float64(len(s)),
	}}
}

func (s sample) withThroughput(waits []row) (all []row) {
	for _, wait := range waits {
		all = append(all, row{"wait_s": wait["wait_s"], "grants_per_s": mean(s.values(column("grants_per_s")))})
	}
	return all
}

func (s sample) waitCurve() (all []row) {
	finished, unfinished := s.pooledWaits()
	for _, step := range kaplanMeier(finished, unfinished) {
		if step.weight > 10+1e-9 {
			break
		}
		times := count(finished, func(v float64) bool { return v == step.at })
		all = append(all, row{"wait_s": step.at, "count": times, "share": step.ended, "runs": float64(len(s))})
	}
	return all
}

func (s sample) handoffs() []row {
	var times []float64
	for _, r := range s {
		times = append(times, r.handoffs...)
	}
	line := row{"handoffs": float64(len(times)), "runs": float64(len(s))}
	for name, share := range map[string]float64{
		"least": 0, "p5": 0.05, "p25": 0.25, "p50": 0.5, "p75": 0.75, "p95": 0.95, "p99": 0.99, "greatest": 1,
	} {
		line[name+"_s"] = quantile(times, share)
	}
	return []row{line}
}

// shareOfRuns has the Wilson interval: the shares that lie within 1.96 of their own standard errors of the observed.
func shareOfRuns(found, runs float64) []row {
	k := 1.959964 * 1.959964 / runs
	share := found / runs
	a, b, c := 1+k, -(2*share + k), share*share
	low, high := (-b-math.Sqrt(b*b-4*a*c))/(2*a), (-b+math.Sqrt(b*b-4*a*c))/(2*a)
	return []row{{"share_of_runs": share, "least": low, "greatest": high, "ci_low": low, "ci_high": high, "runs": runs}}
}
