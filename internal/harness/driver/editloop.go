package driver

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/internal/harness/recheck"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

func outFolder() string { return cmp.Or(outFlag.String(), "picklock-out") }

// announce prints a line at once, also without -v. It ignores nil, so that it can be given any error.
func (tr *trial) announce(news any) {
	switch line := visible.Line(fmt.Sprint(news)); {
	case news == nil:
	case testing.Verbose():
		tr.note("%s", line)
	default:
		fmt.Fprintln(os.Stderr, "picklock:", line)
	}
}

// tryLastFailures returns the function that compares them with the result, and remembers the new ones.
func (tr *trial) tryLastFailures(ctx context.Context, suite *campaign.Campaign) func([]*campaign.Row, decide.Result) {
	memory, err := recheck.Open(outFolder(), ".", tr.lock.Name)
	if tr.announce(err); seedFlag.String() == "" {
		memory.Try(ctx, suite, func(r recheck.Result) { tr.announce(r) })
	}
	return func(rows []*campaign.Row, result decide.Result) {
		gone, err := memory.Update(rows, result.Defects)
		for _, r := range gone {
			tr.announce(r)
		}
		tr.announce(err)
	}
}
