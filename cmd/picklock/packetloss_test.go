package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// The first holder crashes. Its key then blocks the others for good, unless it has a TTL.
func TestGateChecksLivenessUnderPacketLoss(t *testing.T) {
	long.ForChange(t)
	const common = "name: lossy\nlock: {lease: 2s}\nclients: 2\nfaults: [drop 0.5%, crash c1 at 200ms]\nheal: 1s\n" +
		"until: 12s\ngrace: 5s\n"
	withoutTTL := strings.Replace(textbookSubjects, `, "PX", str(int(1000 * m.lease))`, "", 1)
	for subject, programs := range map[string]string{
		"python/Lock":   "{c1: [lock, work 1s, unlock], c2: [wait 400ms, lock, unlock]}",
		"python/Job":    "{c1: [run 1s], c2: [wait 400ms, run 100ms, repeat]}",
		"python/Leader": "{c1: [loop], c2: [wait 400ms, loop]}",
	} {
		m := newMeasurement(t, common+"program: "+programs)
		for want, source := range map[int]string{cli.ExitExpected: textbookSubjects, cli.ExitViolation: withoutTTL} {
			write(t, filepath.Join(m.directory, "textbook.py"), source)
			printed, code := run(t, m.directory, "run", "scenario.yaml", "--in", "textbook.py", "--impl", subject,
				"--seeds", "1", "--jobs", "1", "--shrink-budget", "0s")
			if code != want {
				t.Errorf("%s exits %d, want %d\n%s", subject, code, want, printed)
			}
		}
	}
}
