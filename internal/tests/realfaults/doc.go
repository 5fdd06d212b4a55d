// Package realfaults tests the recommended locks on real servers under faults, and compares what happens with what the
// simulation predicts. No overlap is excused on either side.
//
//	PICKLOCK_TIER=change go test ./internal/tests/realfaults -v
//	PICKLOCK_TIER=release go test ./internal/tests/realfaults -v -timeout 30m -parallel 3 -rewrite
//
// The second command runs all faults, and updates docs/reference/benchmarks.md. With -artifacts, the history of each
// lock is kept for picklock check. A new fault is a type in faults_test.go and an entry in trials_test.go.
package realfaults
