package main

import (
	"github.com/picklock-dev/picklock/examples/libraries/internal/catalog"
	"github.com/picklock-dev/picklock/examples/libraries/internal/manual"
)

var summaryColumns = []string{"pause", "slow-request", "lost-reply", "partition", "failover", "data-loss"}

// summary is the table of the README. A library has its last row on one server, which switches the most on.
func summary(full *manual.Table, labels []string) *manual.Table {
	last := map[string]int{}
	for i, row := range catalog.Rows {
		if row.Servers <= 1 {
			last[row.Title] = i
		}
	}
	short := &manual.Table{}
	for i, row := range catalog.Rows {
		if last[row.Title] != i {
			continue
		}
		for _, column := range summaryColumns {
			short.Set(labels[i], column, full.Get(labels[i], column))
		}
	}
	return short
}

func rewriteSummary(checkout catalog.Checkout, labels []string) error {
	full, err := manual.Read(checkout.Page(), manual.Simulated)
	if err != nil {
		return err
	}
	return summary(full, labels).Write(checkout.Path("README.md"), manual.Simulated)
}
