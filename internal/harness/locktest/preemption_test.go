package locktest_test

import (
	"strings"
	"testing"
)

func TestPreemptionAtEachLine(t *testing.T) {
	race := func(preempted, meanwhile string) string {
		return strings.ReplaceAll(`cause: .* was preempted before `+preempted+` .* ran [^;]*`+meanwhile+
			`.* critical: [^\n]*; seen with only a preemption .*fix: Make it safe .* still before `+preempted, " ", `\s+`)
	}
	newModule(t).expect(map[string]string{
		"WaiterCountedLate":     race("retry_test.go:38", "retry_test.go:34"),
		"WaiterCountedFirst":    passes,
		"ReleaseLeavesWatchdog": race(`watchdog_test.go:\d+`, "watchdog_test.go:27"),
		"ReleaseAwaitsWatchdog": `--- PASS`,
	})
}
