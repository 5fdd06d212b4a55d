package main

import (
	"testing"

	"github.com/picklock-dev/picklock/scenarios"
)

func TestDefaultsOfAnEarlierRelease(t *testing.T) {
	named := func(names []string) (all []*scenarios.Scenario) {
		for _, name := range names {
			all = append(all, &scenarios.Scenario{Name: name})
		}
		return all
	}
	defaults := named([]string{"dead-record", "contention", "late-reply", "late-start"})
	for _, test := range []struct {
		stored []string
		want   bool
	}{
		{[]string{"dead-record", "contention", "late-reply", "late-start"}, true},
		{[]string{"dead-record", "contention", "late-start"}, true}, // 70aa7684
		{[]string{"dead-record", "contention"}, true},               // 3066aaff
		{[]string{"dead-record", "contention", "late-reply"}, false},
		{[]string{"contention"}, false},
		{[]string{"dead-record", "contention", "own.yaml"}, false},
	} {
		if got := wereDefaults(named(test.stored), defaults); got != test.want {
			t.Errorf("%q: got %v, want %v", test.stored, got, test.want)
		}
	}
}
