// Package rivals benchmarks picklock's two Lockers beside other Go locks, on a real Redis and a real ZooKeeper. It
// prints the table of docs/reference/benchmarks.md. Each iteration is one round of about a minute:
//
//	go -C examples test ./internal/rivals -bench . -benchtime 3x
package rivals
