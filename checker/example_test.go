package checker_test

import (
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
)

// Two clients of a lock, recorded by hand. The second is let in while the first still relies on its hold.
func ExampleCheck() {
	h := history.History{Events: []history.Event{
		{Index: 0, Time: 1 * time.Second, Process: 1, Node: "c1", Type: history.Invoke, F: history.Acquire, Key: "job"},
		{Index: 1, Time: 2 * time.Second, Process: 1, Node: "c1", Type: history.OK, F: history.Acquire, Key: "job"},
		{Index: 2, Time: 3 * time.Second, Process: 2, Node: "c2", Type: history.Invoke, F: history.Acquire, Key: "job"},
		{Index: 3, Time: 4 * time.Second, Process: 2, Node: "c2", Type: history.OK, F: history.Acquire, Key: "job"},
		{Index: 4, Time: 5 * time.Second, Process: 1, Node: "c1", Type: history.Invoke, F: history.Release, Key: "job"},
	}}
	for _, v := range checker.Check(&h, checker.Options{
		Properties: []checker.Property{checker.MutualExclusion, checker.ResourceFenced},
	}) {
		fmt.Println(v.Property, v.Result, v.Skipped)
		for _, x := range v.Violations {
			fmt.Println(x.Text)
		}
	}
	// Output:
	// mutual-exclusion violated false
	// c1 and c2 both held job from 4.000 s to 5.000 s
	// resource-fenced unknown true
}
