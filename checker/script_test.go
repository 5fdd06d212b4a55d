package checker

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/internal/sample"
)

// TestScripts judges histories written by hand. A script has one event a line:
//
//	TIME WHO TYPE F [KEY] [name=value ...]
//
// WHO is a machine such as c1 (its process is the number), a process of a machine such as c1/7, "server" or "fault".
// A record is OWNER:COUNT:EXPIRES:NOW. The arguments of check are the options.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/scripts", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd != "check" {
				d.Fatalf(t, "unknown command %q", d.Cmd)
			}
			h, err := sample.ParseScript(d.Input)
			if err != nil {
				d.Fatalf(t, "%v", err)
			}
			verdicts := checkUnchanged(t, h, scriptOptions(t, d, h))
			if d.HasArg("by") {
				return render(verdicts) + rungs(verdicts)
			}
			return render(verdicts)
		})
	})
}

func scriptOptions(t *testing.T, d *datadriven.TestData, h *history.History) Options {
	var o Options
	for _, arg := range d.CmdArgs {
		switch arg.Key {
		case "by": // is about the output
		case "reentrant":
			o.Guarantees.Reentrant = true
		case "fenced":
			o.Guarantees.Fenced = true
		case "leased":
			o.Guarantees.Leased = true
		case "renewed":
			o.Guarantees.Renewed = true
		case "fair":
			o.Guarantees.Fair = true
		case "notifies-loss":
			o.Guarantees.NotifiesLoss = true
		case "bound":
			o.LivenessBound = scriptDuration(t, d, arg.Vals[0])
		case "lease":
			h.Header.Lease = scriptDuration(t, d, arg.Vals[0])
		case "overtakes":
			arg.Scan(t, 0, &o.Overtakes)
		case "permits":
			arg.Scan(t, 0, &h.Header.Permits)
		case "opaque":
			h.Header.Opaque = true
		case "max":
			arg.Scan(t, 0, &o.MaxViolations)
		case "lock":
			h.Header.Lock = arg.Vals[0]
		case "only":
			for _, v := range arg.Vals {
				o.Properties = append(o.Properties, Property(v))
			}
		default:
			d.Fatalf(t, "unknown option %q", arg.Key)
		}
	}
	return o
}

func scriptDuration(t *testing.T, d *datadriven.TestData, text string) time.Duration {
	length, err := time.ParseDuration(text)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	return length
}

// rungs says how linearizability was decided, as far as it was.
func rungs(verdicts []Verdict) string {
	text := ""
	for _, v := range verdicts {
		if len(v.By) > 0 {
			text += fmt.Sprintf("%s by %s\n", v.Property, strings.Join(v.By, ", "))
		}
	}
	return text
}

func render(verdicts []Verdict) string {
	var b strings.Builder
	for _, v := range verdicts {
		fmt.Fprintln(&b, v)
		for _, x := range v.Violations {
			cause := ""
			if x.Cause != "" {
				cause = fmt.Sprintf(" (%s)", x.Cause)
			}
			fmt.Fprintf(&b, "  %s %v %v%s: %s\n", x.Kind, x.Events, x.Nodes, cause, x.Text)
		}
	}
	return b.String()
}
