package mechanism_test

import (
	"fmt"
	"os"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
)

// A client that goes on after its lease has ended, in a history as it is written to a file.
func Example() {
	file, err := os.Open("testdata/histories/taken-over.jsonl")
	if err != nil {
		fmt.Println(err)
		return
	}
	defer file.Close()
	history, err := history.Decode(file)
	if err != nil {
		fmt.Println(err)
		return
	}
	timeline := checker.NewTimeline(&history)
	for _, finding := range mechanism.Find(timeline, checker.CheckTimeline(timeline, checker.Options{})) {
		fmt.Printf("%s: %s, %s\n", finding.Property, finding.Mechanism.Ref, finding.Text)
	}
	// Output:
	// mutual-exclusion: R13, c1's lease expired and c2 took over while c1 still held the lock
}
