// Package chart draws runs of locks: who believed to hold a lock when, how long acquires waited, how evenly a lock was
// shared, and how locks compare.
//
// [HolderPlot], [DrawPlot] and [Sweep.Draw] make a [Figure], which is written as SVG or PNG, and as CSV with the
// data that it shows; [WriteFigure] writes all three. DrawPlot draws what package measure took from histories, and a
// Sweep what package sweep computed. [WritePlots] draws whatever a run supports into its folder:
//
//	reports.WriteFolder(dir, reports.Run{Timeline: checker.NewTimeline(&history), Plots: chart.WritePlots})
//
// Equal histories give equal bytes, in the SVG and the CSV. All plots share one style.
package chart
