// Package table gives every lock the same workload and the same faults, and records what happened in one cell for each
// lock and fault. It is the engine of "picklock compare":
//
//	t, err := table.Plan(ctx, request)
//	err = t.Fill(ctx, listener)
//	results := t.Rows[0].Cells[0].Results()
//
// Package cases has the columns, package trial one run, and package anomaly the check of its history.
//
// The files follow the steps:
//
//   - plan.go and probe.go run each lock alone, to find its lease and its replicas, and give it a cell for each column
//     that applies. rows.go has the default rows.
//   - schedule.go runs the control and the survey of each situation, and then a case for each moment.
//   - search.go draws further cases for a cell without an overlap.
//   - cell.go keeps the simplest runs of each result. punctual.go repeats them, and the longest waits, with punctual
//     waiters.
//   - controls.go counts the bad controls of a complete row for the columns of their workloads.
package table
