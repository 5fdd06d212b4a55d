// Package kept gathers what is kept of one run, so that the command and a test write the same folder:
//
//	run := kept.Of(setup, outcome, choice)
//	err := reports.WriteFolder("picklock-out/swarm/TestMyLock/seed-3", run)
package kept
