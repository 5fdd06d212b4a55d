// Package rivals benchmarks picklock's two Lockers beside other Go locks, on a real Redis and a real ZooKeeper. It
// prints the tables of docs/reference/benchmarks.md. Each iteration is one round of about a minute:
//
//	go -C internal/tests/programs test ./rivals -bench Rivals -benchtime 3x    # rate, fairness, requests and memory
//	go -C internal/tests/programs test ./rivals -bench Ratios -benchtime 3x    # also at a distance, and under overload
package rivals
