package foreign_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/foreign/register"
	"github.com/picklock-dev/picklock/checker/history"
)

// TestRead runs testdata/read. "read [format=NAME] [cut=N]" prints the history or the error for its input without the
// last N bytes, and "judge" checks it as a register. A line with one dot stands for a blank line.
func TestRead(t *testing.T) {
	datadriven.Walk(t, "testdata/read", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var format string
			var cut int
			d.MaybeScanArgs(t, "format", &format)
			d.MaybeScanArgs(t, "cut", &cut)
			input := strings.ReplaceAll(d.Input, "\n.\n", "\n\n")
			r, err := foreign.Read(strings.NewReader(input[:len(input)-cut]), foreign.Format(format))
			switch {
			case err != nil:
				return err.Error() + "\n"
			case d.Cmd == "judge":
				return (register.Model{}).Linearizable(&r.History, r.Object, 0).String() + "\n"
			default:
				return show(t, r)
			}
		})
	})
}

func show(t *testing.T, r *foreign.Recording) string {
	t.Helper()
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s, %s\n", r.Format, r.Object)
	for _, what := range r.Assumed.Texts() {
		fmt.Fprintf(&b, "assumed: %s\n", what)
	}
	if err := history.Encode(&b, &r.History); err != nil {
		t.Fatal(err)
	}
	return b.String()
}
