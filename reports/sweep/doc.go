// Package sweep computes the numbers of a sweep, and stores them. Package chart draws them.
//
// An [Accumulator] adds up runs, and gives [Totals] with a [Cell] for each lock at each combination of values
// (accumulator.go). A [Metric] says what one kind of figure takes from a run, and [Metric.Point] turns a cell into a
// point with its confidence interval (metrics.go). The estimators themselves are in package stats.
//
// Totals also word what a reader must know beside the numbers: the conditions (conditions.go), missing runs (plan.go),
// runs that were too short (window.go), and points at which the lock did not work (flaws.go, stuck.go).
//
// The files of a sweep are sweep.csv (runtable.go, runcolumns.go), summary.csv (summary.go) and sweep.json.
// [Totals.Save] and [Read] convert between Totals and the last of these, whose format is in stored.go.
package sweep
