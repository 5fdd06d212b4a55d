package locktest

import (
	"slices"
	"strings"
)

// FailedTest is a test that failed while it was asked for its locks. No lock runs then, so the test is at fault, and
// locks that it would have described later are missing.
type FailedTest struct {
	Name   string
	Output string
}

// Concerns reports whether the test is the named one or contains it.
func (f FailedTest) Concerns(test string) bool {
	return test == f.Name || strings.HasPrefix(test, f.Name+"/")
}

// framed makes a test binary begin its own lines with frameMark, as it does for go test -json.
const (
	framed    = "-test.v=test2json"
	frameMark = "\x16"
)

// failedTests reads the framed output of a test binary that has exited with code 1. It leaves out a test that failed
// only through its subtests.
func failedTests(output string) (failed []FailedTest) {
	printed, running, ended := map[string]string{}, "", false
	for line := range strings.Lines(output) {
		text, frame, _ := strings.Cut(line, frameMark)
		printed[running] += text
		switch words := strings.Fields(frame); {
		case len(words) == 1:
			ended = true // PASS or FAIL
		case len(words) > 1 && words[0] == "===":
			running = strings.Join(words[2:], " ")
		case len(words) > 2 && words[1] == "FAIL:":
			f := FailedTest{words[2], printed[words[2]]}
			if f.Output != "" || !slices.ContainsFunc(failed, func(sub FailedTest) bool { return f.Concerns(sub.Name) }) {
				failed = append(failed, f)
			}
		}
	}
	if !ended && running != "" { // it called os.Exit
		failed = append(failed, FailedTest{running, printed[running]})
	} else if len(failed) == 0 {
		failed = append(failed, FailedTest{"TestMain", printed[""]})
	}
	return failed
}
