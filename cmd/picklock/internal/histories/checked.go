package histories

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly/verdict"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/foreign/recorded"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// checked is the result of "check" for one file.
type checked struct {
	File         string            `json:"file"`
	Format       foreign.Format    `json:"format"`
	Object       foreign.Object    `json:"object"`
	Model        string            `json:"model"`
	AssumedModel bool              `json:"assumed_model"`
	Events       int               `json:"events"`
	Operations   int               `json:"operations"`
	Clients      int               `json:"clients"`
	Keys         int               `json:"keys"`
	Assumed      []string          `json:"assumed"`
	Verdicts     []checker.Verdict `json:"verdicts"`
	// Unexcused has the verdicts of the table of compare, if the history is one of its runs and has an overlap.
	Unexcused map[checker.Property]checker.Result `json:"unexcused,omitzero"`

	history *history.History
	with    recorded.Checker
	overlap *verdict.Porcupine
}

// unreadable takes the place of checked for a file that cannot be read.
type unreadable struct {
	File  string `json:"file"`
	Error string `json:"error"`
}

// newChecked checks r, which is a reading of file.
func newChecked(name string, file, r *foreign.Recording, with recorded.Checker) *checked {
	c := &checked{
		File: name, Format: r.Format, Object: with.Object, Model: "owner", Events: len(file.Events), Keys: len(r.Locks()),
		Assumed: r.Assumed.Texts(), Verdicts: with.Check(&r.History), history: &r.History, with: with,
	}
	clients, keys := map[int]bool{}, map[string]bool{}
	for i := range file.Events {
		if e := &file.Events[i]; e.Process >= 0 && e.Type == history.Invoke {
			c.Operations, clients[e.Process], keys[e.Key] = c.Operations+1, true, true
		}
	}
	switch c.Clients = len(clients); {
	case with.Object != foreign.Lock:
		c.Model, c.Keys = string(with.Object), len(keys)
	case with.Model.Name != "":
		c.Model = with.Model.Name
	case r.Header.Permits > 1:
		c.Model = fmt.Sprintf("semaphore:%d", r.Header.Permits)
	case with.Guarantees.Leased:
		c.Model = "lease"
	case with.Guarantees.Reentrant:
		c.Model = "reentrant"
	}
	if with.Object == foreign.Lock && with.Model.Name == "" && slices.ContainsFunc(c.Verdicts, isPrimary) {
		c.overlap = verdict.OverlapIn(&r.History)
	}
	if c.overlap != nil {
		c.Unexcused = c.overlap.Results()
	}
	return c
}

// shownVerdicts has those of the table in place of the checker's, so that one run has one answer. The checker's verdict
// stays if it has found something else, such as a wrong reply to a query.
func (c *checked) shownVerdicts() []checker.Verdict {
	all := slices.Clone(c.Verdicts)
	if c.overlap == nil {
		return all
	}
	isOther := func(x checker.Violation) bool { return x.Kind != findings.KindIllegalAcquire }
	for _, ofTable := range c.overlap.Both() {
		i := slices.IndexFunc(all, func(v checker.Verdict) bool { return v.Property == ofTable.Property })
		switch {
		case i < 0:
		case ofTable.Result == all[i].Result:
			all[i].Why, all[i].ByExcuse, all[i].Exempted = ofTable.Why, false, 0
		case !slices.ContainsFunc(all[i].Violations, isOther):
			all[i] = ofTable
		}
	}
	return all
}

// code is the file's exit code. Unknown is not a pass, except for a secondary property that nobody asked for.
func (c *checked) code() int {
	code := cli.ExitExpected
	for _, v := range slices.Concat(c.Verdicts, c.shownVerdicts()) {
		switch {
		case v.Disagreement:
			return cli.ExitInternal
		case v.Result == checker.Violated:
			code = cli.ExitViolation
		case v.Result == checker.Unknown && c.matters(v):
			code = worseCheck(code, cli.ExitUnknown)
		}
	}
	return code
}

func isPrimary(v checker.Verdict) bool {
	return v.Property == checker.MutualExclusion || v.Property == checker.Linearizability
}

// matters reports whether an unknown verdict is worth a row and an exit code.
func (c *checked) matters(v checker.Verdict) bool {
	return c.with.Properties != nil || v.GaveUp || isPrimary(v)
}

// writeVerdicts writes a row for each verdict, the two primary ones first. What the file cannot show shares one line.
func (c *checked) writeVerdicts(out io.Writer) {
	var first, rest [][]string
	var unshown []string
	for _, v := range c.shownVerdicts() {
		row := []string{v.Label(), string(v.Property), visible.Line(v.Why)}
		switch {
		case v.Skipped && !slices.Contains(c.with.Properties, v.Property):
		case isPrimary(v):
			first = append(first, row)
		case v.Result != checker.Unknown || c.matters(v):
			rest = append(rest, row)
		default:
			unshown = append(unshown, string(v.Property))
		}
	}
	table.Text(out, nil, append(first, rest...))
	if len(unshown) > 0 {
		cli.WriteLine(out, "  this file cannot show: ", strings.Join(unshown, ", ")+"; --property says more")
	}
}

func (c *checked) write(out io.Writer) {
	format, keys, model := string(c.Format)+", ", "key", c.Model
	if c.Format == foreign.Picklock {
		format = ""
	}
	if c.Object == foreign.Lock {
		keys = "lock"
	}
	if c.AssumedModel {
		model += ", assumed"
	}
	cli.WriteLine(out, "", fmt.Sprintf("%s: %s%s by %s on %s", c.File, format, quantity.Plural(c.Operations, "operation"),
		quantity.Plural(c.Clients, "client"), quantity.Plural(c.Keys, keys)))
	c.writeVerdicts(out)
	if c.history.Header.ServerOnly {
		fmt.Fprintln(out, "  server events only: the clients' calls and holds are unknown")
	} else {
		cli.WriteLine(out, "  model: ", model)
	}
	if c.overlap != nil {
		fmt.Fprintln(out, "  as in compare, nothing is excused")
	}
	if scope := c.linearizabilityScope(); scope != "" {
		fmt.Fprintln(out, "  linearizability is that of", scope)
	}
	for _, assumed := range c.Assumed {
		cli.WriteLine(out, "  assumed: ", assumed)
	}
	for _, v := range c.shownVerdicts() {
		if v.Found > 0 {
			fmt.Fprintf(out, "\n%s: %d found\n", v.Property, v.Found)
		}
		listed := v.Violations[:min(len(v.Violations), 10)]
		for _, x := range listed {
			cli.WriteLine(out, "  ", x.Text+c.references(x))
		}
		if v.Found > len(listed) {
			fmt.Fprintf(out, "  and %d more\n", v.Found-len(listed))
		}
	}
}

// linearizabilityScope says which of the two kinds of linearizability a lock's verdict is about; "" if it has none.
func (c *checked) linearizabilityScope() string {
	shown := c.shownVerdicts()
	i := slices.IndexFunc(shown, func(v checker.Verdict) bool { return v.Property == checker.Linearizability })
	switch {
	case i < 0 || c.Object != foreign.Lock || c.history.Header.ServerOnly:
		return ""
	case c.overlap != nil && shown[i].Why == c.overlap.Both()[1].Why:
		return "the grants, as in compare"
	}
	return "all calls, as in a CI check"
}

// references names the events of a violation, its cause and the last event's error.
func (c *checked) references(x checker.Violation) string {
	if len(x.Events) == 0 {
		return ""
	}
	text := " (events " + strings.ReplaceAll(strings.Trim(fmt.Sprint(x.Events), "[]"), " ", ", ")
	if x.Cause != "" {
		text += "; cause: " + string(x.Cause)
	}
	events := c.history.Events
	i := sort.Search(len(events), func(i int) bool { return events[i].Index >= slices.Max(x.Events) })
	if i < len(events) && events[i].Error != "" {
		text += "; last error: " + events[i].Error
	}
	return text + ")"
}

// writeEvidence writes the trimmed history and the page of the first violation. Without a violation, the page shows
// the first lock if that is linearizable.
func (c *checked) writeEvidence(notes io.Writer, trim, page string) error {
	if c.overlap != nil && page != "" {
		if err := disk.ReplaceFile(page, c.overlap.WritePage); err != nil {
			return fmt.Errorf("--page: %w", err)
		}
		cli.WriteLine(notes, "", fmt.Sprintf("wrote %s: the grants up to the overlap", page))
		if trim == "" {
			return nil
		}
		page = ""
	}
	i := slices.IndexFunc(c.Verdicts, func(v checker.Verdict) bool { return len(v.Violations) > 0 })
	if i < 0 && c.overlap != nil {
		fmt.Fprintln(notes, "--trim needs a violation that a CI check reports, and there is none")
		return nil
	}
	if i < 0 {
		fmt.Fprintln(notes, "there is no violation to show")
		if page != "" && slices.ContainsFunc(c.Verdicts, func(v checker.Verdict) bool {
			return v.Property == checker.Linearizability && v.Result == checker.Holds
		}) {
			return c.writePage(notes, page, c.history, c.history.Locks()[0])
		}
		return nil
	}
	property, x := c.Verdicts[i].Property, c.Verdicts[i].Violations[0]
	short := c.with.Trim(c.history, property, x)
	if trim != "" {
		if err := disk.ReplaceFile(trim, func(w io.Writer) error { return history.Encode(w, short) }); err != nil {
			return fmt.Errorf("--trim: %w", err)
		}
		cli.WriteLine(notes, "", fmt.Sprintf("wrote %s: %d of %d events, which violate %s", trim, len(short.Events), c.Events,
			property))
	}
	if page == "" {
		return nil
	}
	if locks := short.Locks(); len(locks) > 0 && !slices.Contains(locks, x.Key) {
		x.Key = locks[0] // the violation names the protected resource
	}
	return c.writePage(notes, page, short, x.Key)
}

func (c *checked) writePage(notes io.Writer, file string, h *history.History, lock string) error {
	var page bytes.Buffer
	complete, err := c.with.Model.WritePage(&page, checker.NewTimeline(h), c.with.Options, lock)
	if err == nil {
		err = disk.ReplaceText(file, page.String())
	}
	if err != nil {
		return fmt.Errorf("--page: %w", err)
	}
	calls := "calls"
	if !complete {
		calls = "first calls"
	} else if h != c.history {
		calls = "violating calls"
	}
	cli.WriteLine(notes, "", fmt.Sprintf("wrote %s: the %s on %s", file, calls, lock))
	return nil
}
