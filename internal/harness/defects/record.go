package defects

import (
	"errors"
	"fmt"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/explain/passing"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// ErrIncomplete says that a run has nothing to record.
var ErrIncomplete = errors.New("a record needs all enumerated cases: run the whole suite with its default seeds")

// Record writes the passing cases of a run to a file, and returns a line that says so. Other records in the file stay.
// A run that fails is not recorded, since its bugs would drop out of the record without having been accepted.
func Record(file string, now passing.Records, result decide.Result) (string, error) {
	if result.Conclusion != campaign.AsExpected {
		return visible.Line(file + " was not written, since the test does not pass: fix or accept its defects first"), nil
	} else if len(now) == 0 {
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

// RecordNotes says when to write the record of passing cases. flag is the one that does so.
func RecordNotes(result decide.Result, flag string) (lines []string) {
	for _, d := range result.Defects {
		if d.Status == decide.Regressed {
			return []string{visible.Line("to accept that these cases now fail, run again with " + flag)}
		}
	}
	for _, u := range result.Unrecorded {
		text := fmt.Sprintf("%s has no record of the cases that pass in %s, so its accepted defects can hide a new bug",
			u.Row.Implementation, u.Scenario)
		if u.File != "" {
			text = fmt.Sprintf("%s passes %s that %s does not list", u.Row.Implementation,
				quantity.Plural(u.Cases, "case"), u.File)
		}
		lines = append(lines, visible.Line("note: "+text+"; run once with "+flag+", and commit the file"))
	}
	return lines
}
