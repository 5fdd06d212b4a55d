package summary

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/internal/harness/decide"
	"github.com/picklock-dev/picklock/scenarios/campaign"
)

// syntax is how a language lists accepted defects.
type syntax struct {
	where string
	// entry takes the name, the count, the formatted optional fields and the reason.
	entry, signatures, needs string
	quote                    func(string) string
}

var (
	goSyntax = syntax{
		"the %s's Known: []picklock.Defect{...}", `{Name: %s, Seeds: %d,%s Reason: %s},`, ` Signatures: %s,`,
		` Needs: %s,`, strconv.Quote,
	}
	// guestSyntax is keyed by the first part of a lock's name.
	guestSyntax = map[string]syntax{
		"python": {
			"the class's known = [...]", `{"name": %s, "seeds": %d,%s "reason": %s},`, ` "signatures": %s,`,
			` "needs": %s,`, quoteIn(`"`),
		},
		"node": {
			"the option known: [...]", `{ name: %s, seeds: %d,%s reason: %s },`, ` signatures: %s,`, ` needs: %s,`,
			quoteIn(`'`),
		},
		"java": {
			"@Options(known = {...})", `@picklock.Known(name = %s, seeds = %d,%s reason = %s),`, ` signatures = %s,`,
			` needs = %s,`, quoteIn(`"`),
		},
	}
)

// quoteIn writes string literals with the escapes that Python, JavaScript and Java share.
func quoteIn(mark string) func(string) string {
	escapes := strings.NewReplacer(`\`, `\\`, mark, `\`+mark)
	return func(text string) string { return mark + escapes.Replace(visible.Line(text)) + mark }
}

func syntaxOf(lock campaign.Description) syntax {
	language, _, _ := strings.Cut(lock.Name, "/")
	if s, known := guestSyntax[language]; known && lock.Test == "" {
		return s
	}
	s := goSyntax
	s.where = fmt.Sprintf(s.where, subject.Declared(lock.Guarantees).Type)
	return s
}

// line is an entry as it stands in the lock's declaration, or in its baseline file.
func (s syntax) line(k campaign.KnownDefect) string {
	if k.Place != "" {
		in := ""
		if k.In != "" {
			in = ", in: " + document.Quote(k.In)
		}
		s = syntax{signatures: " signatures: %s,", needs: " needs: %s,", quote: document.Quote}
		s.entry = "- {implementation: " + strings.ReplaceAll(document.Quote(k.Implementation)+in, "%", "%%") +
			", name: %s, seeds: %d,%s reason: %s}"
	}
	optional := ""
	if k.Signatures != "" {
		optional = fmt.Sprintf(s.signatures, s.quote(k.Signatures))
	}
	if k.Needs != "" {
		optional += fmt.Sprintf(s.needs, s.quote(k.Needs))
	}
	return "    " + visible.Line(fmt.Sprintf(s.entry, s.quote(k.Name), k.Seeds, optional, s.quote(k.Reason)))
}

// HowToAccept gives the lines to paste into a user-supplied lock's declaration. It is empty if there are none.
func HowToAccept(all []decide.Defect, lock campaign.Description) string {
	s := syntaxOf(lock)
	lines := []string{"if a fix must wait, give its line a reason and paste it into " + s.where}
	line := func(d decide.Defect, k campaign.KnownDefect) string {
		if d.Status == decide.New && (!d.Counted || k.In != "") {
			k.Seeds = 0
		}
		return s.line(k)
	}
	var alternatives []string
	for _, d := range all {
		if !d.Shows() || d.Row.Implementation != lock.Name || d.Entry.Place != "" {
			continue
		}
		text := line(d, d.Entry)
		if d.Status != decide.Regressed && !slices.Contains(lines, text) { // no entry accepts a regression
			lines = append(lines, text)
		}
		if i := slices.IndexFunc(decide.Showing(all), d.Same); i >= 0 && d.Alone != nil {
			alternatives = append(alternatives, fmt.Sprintf("to accept defect %d and no other of its name, use instead: %s",
				i+1, strings.TrimSpace(line(d, *d.Alone))))
		}
	}
	if lines = append(lines, alternatives...); len(lines) == 1 {
		return ""
	}
	return strings.Join(lines, "\n")
}

// CountDifferences has a line for each entry of HowToAccept whose count is not the defect's number of seeds.
func CountDifferences(all []decide.Defect) (lines []string) {
	for _, d := range all {
		parts := partsOfEntry(all, d)
		if d.Shows() && d.Entry.Place == "" && d.Counted && d.Entry.In == "" && d.Entry.Seeds != d.Seeds &&
			d.Part == slices.Min(parts) {
			lines = append(lines, countDifference(d, len(parts) > 1))
		}
	}
	return lines
}

// partsOfEntry lists the parts of the defects that have the same entry as one of them.
func partsOfEntry(all []decide.Defect, d decide.Defect) (parts []int) {
	for _, other := range all {
		if other.Entry == d.Entry {
			parts = append(parts, other.Part)
		}
	}
	return parts
}

// countDifference says why an entry has another count than the list of defects.
func countDifference(d decide.Defect, shared bool) string {
	text := fmt.Sprintf("the entry for %s has the count %s", d.Entry.Name, d.Count())
	if d.Part > 0 && shared {
		text += "; it includes several defects of that name"
	} else if d.Status == decide.Unlisted || d.Entry.Seeds > d.Seeds {
		text += "; it includes the seeds that are already accepted"
	}
	return visible.Line(text)
}

// EntryNotes says what has changed about the accepted defects without failing a lock, and gives the entries that
// replace imprecise ones. locks are the user-supplied ones.
func EntryNotes(all []decide.Defect, locks ...campaign.Description) (lines []string) {
	for _, d := range all {
		if d.Part > slices.Min(partsOfEntry(all, d)) { // the notes are about the entry, which the parts share
			continue
		}
		for _, note := range d.Notes() {
			lines = append(lines, visible.Line("note: "+note))
		}
		s := goSyntax
		for _, lock := range locks {
			if lock.Name == d.Row.Implementation {
				s = syntaxOf(lock)
			}
		}
		switch last := len(lines) - 1; {
		case d.Exact != nil && d.Counted:
			lines[last] += ". Replace it by:\n" + s.line(*d.Exact)
		case d.Exact != nil:
			lines[last] += ". The exact entry for the seeds of this run is:\n" + s.line(*d.Exact)
		}
	}
	return lines
}

// Objections has a line for each entry that no longer fits its defect.
func Objections(all []decide.Defect) (lines []string) {
	for _, d := range all {
		if text := d.Objection(); text != "" {
			lines = append(lines, visible.Line(text))
		}
	}
	return lines
}

// Accepted has a line for each accepted defect.
func Accepted(all []decide.Defect) (lines []string) {
	for _, d := range all {
		if d.Status != decide.Accepted {
			continue
		}
		checked := fmt.Sprintf("%s; at most %d", d.Count(), accepted.Limit(d.Listed.Seeds))
		if !d.Counted {
			checked = "count not checked: the entry is for other seeds"
		} else if d.Entry.Seeds == d.Seeds {
			checked = fmt.Sprintf("at most %d", accepted.Limit(d.Listed.Seeds))
		}
		lines = append(lines, visible.Line(fmt.Sprintf("accepted for %s: %s in %s (%s): %s", d.Row.Implementation, d.Name,
			quantity.Plural(d.Seeds, "seed"), checked, d.Entry.Reason)))
	}
	return lines
}

// Vague warns of each entry that accepts whatever has no more specific name.
func Vague(all []decide.Defect) (lines []string) {
	for _, d := range all {
		k := d.Listed
		if k.Name != "" && (k.Signatures == "" || k.Signatures == cause.Unattributed) && !cause.HasCause(k.Name) {
			lines = append(lines, visible.Line(fmt.Sprintf("warning: %s accepts %s, a general name that may hide other bugs",
				d.Row.Implementation, k.Name)))
		}
	}
	return lines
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
