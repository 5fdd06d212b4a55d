// Package stats has the estimators behind figures: means, shares and percentiles with their 95 % confidence intervals,
// histograms of bounded size, and the tally of the runs that a figure rests on.
package stats
