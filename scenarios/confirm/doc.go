// Package confirm asks a real server what the simulated one was asked in a run, in the same order, from as many
// connections, and compares the answers. If they are the same, the run does not rest on a wrong reply of the simulated
// server. The lock and its client do not run, so this says nothing of their timing or of the order of their threads.
//
//	outcome, err := runner.Finish(t, setup) // with Exchanges
//	result, err := confirm.Redis(ctx, clockwork.NewRealClock(), "127.0.0.1:6379", outcome.Exchanges)
//	fmt.Println(result)
//
// Redis keeps to the times of the run. Where a key's time has run out there, it waits until it has run out on the real
// server too, which has a clock of its own.
package confirm
