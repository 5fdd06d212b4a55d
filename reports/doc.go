// Package reports keeps all that belongs to a run in one folder: its history, its verdicts, the story of its violation,
// the space-time page, tables and plots. [WriteFolder] writes everything of a [Run] at once: the folder is there as a
// whole or not at all. Plots are drawn by package chart, which a Run names where it wants them, so that whoever imports
// this package has no plotting to build.
//
// docs/reference/output.md explains each file, each column of the tables and each key of the JSON; a test compares it
// with what is written. The tables of many runs can be put one below the other, and no spreadsheet runs what somebody
// has put into the name of a lock.
package reports
