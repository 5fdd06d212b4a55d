// Package table gives every lock the same workload and the same faults, and records what happened in one cell for each
// lock and fault. It is the engine of "picklock compare":
//
//	t, err := table.Plan(ctx, request)
//	err = t.Fill(ctx, listener)
//	results := t.Rows[0].Cells[0].Results()
//
// Package cases has the columns, package trial one run, and package anomaly the check of its history.
package table
