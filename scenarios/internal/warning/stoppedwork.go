package warning

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/facts/impact"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios"
)

// longestMarginPart divides Longest into a margin. A job whose timeout is Longest stops its work a little earlier.
const longestMarginPart = 20

// stoppedWork finds work that the job itself stopped before any fault, and sooner than it may take. If one piece of
// work fails, a job may rightly stop the others.
func stoppedWork(w *workload) *checker.Violation {
	job := w.Header.Job
	if job == nil || hasFailingWork(w.Scenario) {
		return nil
	}
	began := map[int]*history.Event{} // by process
	for i := range min(impact.First(w.History), w.first(history.WorkloadEnd)) {
		e := &w.Events[i]
		if e.F == history.Acquire && e.Type == history.OK {
			began[e.Process] = e
		}
		if e.F != history.Release || e.Command != history.WorkStopped {
			continue
		}
		if took := e.Time - began[e.Process].Time; took < job.Longest-job.Longest/longestMarginPart {
			return w.incident(findings.KindStoppedWork, []*history.Event{began[e.Process], e},
				"%s stopped its work after %v without a fault, although the work may take %v", e.Node,
				took.Round(time.Millisecond), job.Longest)
		}
	}
	return nil
}

func hasFailingWork(s *scenarios.Scenario) bool {
	for _, program := range s.Programs { // order-free: any one decides
		if slices.ContainsFunc(program.Steps, func(step scenarios.Step) bool { return step.Fails }) {
			return true
		}
	}
	return false
}
