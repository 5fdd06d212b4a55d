package gate

import (
	"errors"
	"fmt"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
	"github.com/picklock-dev/picklock/scenarios/campaign/passing"
)

// ErrIncomplete says that a run has nothing to record.
var ErrIncomplete = errors.New("a record needs all enumerated cases: run the whole suite with its default seeds")

// writeRecord writes the passing cases if that was asked for, and returns a line that says so. A run that fails is not
// recorded, since its bugs would drop out of the record without having been accepted.
func (g *gate) writeRecord(decided decide.Result) (string, error) {
	file := g.WriteRecord
	if file == "" {
		return "", nil
	} else if decided.Conclusion != campaign.AsExpected {
		return visible.Line(file + " was not written, since the test does not pass: fix or accept its defects first"), nil
	}
	line, err := updateRecord(file, g.decideOptions().Passing(decided.Rows...))
	if err != nil {
		return "", &WriteError{"record", err}
	}
	return line, nil
}

// updateRecord replaces some records in a file, and leaves the others.
func updateRecord(file string, now passing.Records) (string, error) {
	if len(now) == 0 {
		return "", ErrIncomplete
	}
	before, err := passing.ReadFile(file)
	if err != nil {
		return "", err
	}
	if err := passing.WriteFile(file, before.With(now).String()); err != nil {
		return "", err
	}
	cases, dropped := 0, 0
	for _, r := range now {
		cases += r.Len()
		if old := before.Find(r.Implementation, r.Scenario); old != nil {
			dropped += old.CountNotIn(r)
		}
	}
	text := fmt.Sprintf("recorded %s in %s", quantity.Plural(cases, "passing case"), file)
	if dropped > 0 {
		text += fmt.Sprintf(", and removed %d that failed or no longer ran", dropped)
	}
	return visible.Line(text + "; commit that file"), nil
}
