package locktest

import (
	"slices"
	"strings"
	"testing"
)

func TestFailedTests(t *testing.T) {
	const passed = "^=== RUN   TestA\nnoise^--- PASS: TestA (0.00s)\n^=== NAME  \n"
	for output, want := range map[string][]FailedTest{
		passed + "^=== RUN   TestB\n--- FAIL: TestA\n^--- FAIL: TestB (0.00s)\n^FAIL\n": {{"TestB", "--- FAIL: TestA\n"}},
		"^=== RUN   TestB\n^=== RUN   TestB/x\nno\n^--- FAIL: TestB/x (0.00s)\n^--- FAIL: TestB (0.00s)\n^FAIL\n": {
			{"TestB/x", "no\n"},
		},
		passed + "^=== RUN   TestB\nfatal\n": {{"TestB", "fatal\n"}},
		passed + "^PASS\nleak\n":             {{"TestMain", "leak\n"}},
	} {
		if got := failedTests(strings.ReplaceAll(output, "^", frameMark)); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
