package chart

import (
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/mechanism"
)

// countedRuns completes "runs ..." for what a sweep counts: a bug pattern, a property, or any violation.
func countedRuns(find string) string {
	if m, known := mechanism.Named(find); known {
		return fmt.Sprintf("with bug %s (%s)", m.Ref, m.Name)
	}
	if find != "" {
		return "violating " + find
	}
	return "with a violation"
}

// violatedShare plots the share of runs that show what the sweep counts.
func violatedShare(s *sweep) (*Figure, error) {
	what := countedRuns(s.find)
	f := s.figure("Runs "+what, shareAxis("runs "+what), "share_of_runs")
	f.y.low = -0.03 // keeps a line at zero off the axis
	var counts []string
	total := 0
	for _, lock := range s.locks {
		found, runs := 0, 0
		for _, p := range lock.points {
			found, runs = found+p.found, runs+p.measured
		}
		counts, total = append(counts, fmt.Sprintf("%s %d of %d", lock.name, found, runs)), total+found
	}
	if total == 0 {
		return nil, errors.New("there is no run " + what)
	}
	s.addLines(f, func(lock *sweepLock, at int) (share, low, high float64, known bool) {
		n, found := lock.points[at].measured, lock.points[at].found
		if n == 0 {
			return 0, 0, 0, false
		}
		low, high = wilson(found, n)
		return float64(found) / float64(n), low, high, true
	})
	f.caption = "Bars are 95 % Wilson confidence intervals. Counted: " + strings.Join(counts, ", ") + "."
	delete(s.tally.results, checker.Violated) // it includes violations that the figure does not count
	return f, nil
}

// wilson is the 95 % confidence interval of a proportion.
func wilson(found, n int) (low, high float64) {
	const z = 1.959964
	count, p := float64(n), float64(found)/float64(n)
	middle, half := p+z*z/(2*count), z*math.Sqrt(p*(1-p)/count+z*z/(4*count*count))
	return max(0, (middle-half)/(1+z*z/count)), min(1, (middle+half)/(1+z*z/count))
}
