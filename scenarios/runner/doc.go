// Package runner puts a lock to work on simulated machines, lets things go wrong, and judges what was recorded.
//
//	s, err := scenarios.Load("dead-record")
//	outcome, err := runner.Run(t, runner.Setup{Scenario: s, Implementation: "redis/getset", Seed: 2})
//	for _, verdict := range outcome.Verdicts {
//		fmt.Println(verdict)
//	}
//
// A run is a pure function of its Setup: the Outcome has a hash over everything that happened, and equal setups give
// equal hashes, over both transports as long as no connection has to be opened anew.
//
// [Run] is one of four operations. [Record] gives the history without checking it, [Survey] lists the steps of a
// program, and [Explore] makes one run of an exhaustive search. An operation may execute its case several times:
// driver.go says when and why.
//
// A run has two phases. Until Scenario.Heal its faults strike; then everything heals, and liveness is judged. The world
// is built of the servers that keep the lock, a time server, a store (the resource that the lock protects) and the
// clients.
//
// # Files
//
// The first three groups decide which executions to make. The others make one execution, and share the state of a run.
// Start with the first file of a group.
//
//   - The operations: driver.go, run.go, unchecked.go, survey.go, explore.go, setup.go.
//   - Runs before the workload: footprint.go, preliminary.go, keylab.go, dryrun.go, baserun.go, patience.go.
//   - Reruns: reruns.go, flood.go, callerror.go.
//   - One execution, and what it chooses once: execute.go, case.go, rules.go, policy.go, recording.go.
//   - Clients of a lock: client.go, crew.go, call.go, hold.go, slots.go.
//   - Jobs and leader loops: function.go, job.go, loop.go, database.go, invariant.go, workrelay.go, skipped.go.
//   - Servers, and what faults ask of them: machines.go, strikes.go, redis.go, cluster.go, failover.go, zookeeper.go.
//   - Recording calls and the servers' data: recorder.go, tap.go, watcher.go, record.go, writes.go, zknodes.go.
//   - Experiments, and the checks after the workload: experiments.go, director.go, thresholds.go, recovery.go,
//     probes.go, audit.go, leaks.go.
//   - Shortening or ending a run: limit.go, brief.go, settle.go, oversleep.go, steady.go, redial.go, spin.go.
//   - Evidence for a counterexample: evidence.go, stalls.go.
//   - States of an exhaustive search: memory.go, transcript.go.
package runner
