// Package scenarios has what a scenario is: the lock, the machines, what each client does, what goes wrong, and what is
// expected of whom. It is a file, and a Scenario that was changed in memory writes itself as one.
//
//	s, err := scenarios.Load("dead-record")
//	fmt.Println(s.Clients, s.Faults, s.Programs["c1"])
//
// The directory library has the scenarios for the built-in locks. suite, jobs and loops have those that any lock, job
// and leader loop must pass. Package runner runs one once, package campaign with many seeds, and package search shrinks
// what breaks a lock. Package strategy has the timing of messages, exhaustive searches every schedule, and envelope
// searches for thresholds. Packages confirm and realload run on real servers.
//
// file.go reads and writes a scenario's keys, and variation.go sets a value that a sweep varies.
package scenarios
