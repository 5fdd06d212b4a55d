// Package search works on runs that break a lock: it shrinks them, writes them down and replays them.
//
//	shrink := search.Shrink{Setup: setup, Wanted: runner.Wanted{Property: checker.MutualExclusion}}
//	shrunk, err := shrink.Run(t)
//	if err != nil {
//		t.Fatal(err)
//	}
//	fmt.Println(shrunk.Before, shrunk.After)
//
// A Replay names one run, and a Script shows one as a text to change.
package search
