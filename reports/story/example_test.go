package story_test

import (
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/reports/story"
)

// A history may come from anywhere. This one has no facts of a server: two clients were told that they hold.
func ExampleTell() {
	history, err := history.Decode(strings.NewReader(
		`{"schema":"picklock-history/1","seed":0,"lock":"job"}
{"index":1,"time":0,"process":1,"node":"c1","type":"invoke","f":"acquire","key":"job"}
{"index":2,"time":3000000,"process":1,"node":"c1","type":"ok","f":"acquire","key":"job"}
{"index":3,"time":4000000,"process":"nemesis","node":"c1","type":"info","f":"fault","command":"pause c1 for 2s at 4ms"}
{"index":4,"time":1000000000,"process":2,"node":"c2","type":"invoke","f":"acquire","key":"job"}
{"index":5,"time":1500000000,"process":2,"node":"c2","type":"ok","f":"acquire","key":"job"}
{"index":6,"time":2010000000,"process":1,"node":"c1","type":"invoke","f":"release","key":"job"}
{"index":7,"time":2012000000,"process":1,"node":"c1","type":"fail","f":"release","key":"job"}
`))
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, verdict := range checker.Check(&history, checker.Options{
		Properties: []checker.Property{checker.MutualExclusion},
	}) {
		for _, violation := range verdict.Violations {
			fmt.Print(story.Tell(checker.NewTimeline(&history), verdict.Property, violation, nil))
		}
	}
	// Output:
	// Two holders at once: c1 and c2 both held job from 1.500 s to 2.010 s.
	//
	// mutual-exclusion violated
	//
	//  1. 0.003 s  c1  Lock: acquired
	//  2. 0.004 s  c1  is paused for 2.000 s
	//  3. 1.000 s  c2  calls Lock
	//  4. 1.500 s  c2  Lock: acquired; still held by c1
}
