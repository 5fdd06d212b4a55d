package histories

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
	"github.com/picklock-dev/picklock/checker/foreign/recorded"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/property/answers"
	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
	"github.com/picklock-dev/picklock/internal/base/disk"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// checkCommand is "check" with its flags.
type checkCommand struct {
	recorded.Checker
	reader                    cli.HistoryReader
	properties, guarantees    []string
	refusals, values          []string
	model, output, trim, page string
	reading                   foreign.Reading
	lease                     time.Duration
}

// NewCheck makes the command check.
func NewCheck() *cobra.Command {
	c := &checkCommand{}
	cmd := &cobra.Command{
		Use:   "check FILE...",
		Short: "Check histories from picklock, Jepsen or your own tests",
		Long: `Check checks recorded histories. FILE may be a run's directory, or - for
standard input. docs/guides/histories.md describes the formats and models.

By default it checks all properties, and the history must exercise
mutual-exclusion and linearizability. It must exercise each one that --property
names. A recording of "picklock server" is checked for what the server granted.

Exit codes, the first that applies to any file:
  1   a violation was found
  64  a file cannot be read
  2   unknown: something was not exercised
  0   no violation was found`,
		Example: `  picklock check picklock-out/latest --property mutual-exclusion,resource
  picklock check history.edn --model mutex --trim short.jsonl --page page.html`,
		RunE: c.run,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&c.properties, "property", nil, "`properties` to check, with commas (default all)")
	flags.StringSliceVar(&c.guarantees, "guarantee", nil, "`guarantees` of the lock: "+guaranteeNames)
	flags.StringVar(&c.model, "model", "", "`model` for linearizability, such as mutex, semaphore:3 or register")
	flags.DurationVar(&c.lease, "lease", 0, "`time` after which a hold expires, if the file does not say")
	flags.DurationVar(&c.LivenessBound, "liveness-bound", 0,
		"`time` that a wanted lock may stay free once faults are over (default that of the run, or not checked)")
	c.reader.Register(cmd)
	flags.StringSliceVar(&c.refusals, "refusal", nil,
		"`words` in the errors, or operations such as cas, that make a fail a refusal, with commas")
	flags.StringSliceVar(&c.values, "value", nil,
		"`meaning` of values: lock (its name, for a call without a key), token (in a grant) or ignore")
	flags.StringVar(&c.reading.Client, "client", "",
		"`unit` that holds a lock: process, owner, or worker for Jepsen's renumbered processes")
	flags.StringVar(&c.reading.Renewal, "renewal", "",
		"`holds` that a renewal extends: own, session (all of its client's) or holder (anyone's)")
	flags.StringVar(&c.reading.Initial, "initial", "", "`value` with which a register begins, or nil")
	flags.StringVar(&c.reading.NilRead, "nil-read", "",
		"`meaning` of a register's read of nil: empty, or unknown as in Knossos")
	flags.StringVar(&c.output, "result-format", "text", "`format` of the result: text, or json with a line per file")
	flags.StringVar(&c.trim, "trim", "", "write the events that show the first violation to this `file`")
	flags.StringVar(&c.page, "page", "", "write Porcupine's visualization to this HTML `file`")
	return cmd
}

const guaranteeNames = "reentrant, fenced, leased, renewed, fair or notifies-loss"

// read validates the command line.
func (c *checkCommand) read(args []string) (err error) {
	if err := c.parseReading(); err != nil {
		return err
	}
	c.output = strings.ToLower(c.output)
	switch {
	case len(args) == 0:
		return cli.Usage("want at least one file, or - for standard input")
	case c.output != "text" && c.output != "json":
		return cli.Usage("--result-format %q: want text or json", c.output)
	case slices.Contains(c.refusals, ""):
		return cli.Usage("--refusal: want words such as not-held, and no empty one")
	case c.lease < 0 || c.LivenessBound < 0:
		return cli.Usage("--lease and --liveness-bound: want a positive duration, such as 2s")
	case (c.page != "" || c.trim != "") && len(args) > 1:
		return cli.Usage("--trim and --page show one violation: want one file, not %d", len(args))
	case slices.Contains(args[slices.Index(args, "-")+1:], "-"):
		return cli.Usage("standard input can be read only once")
	}
	for _, name := range c.properties {
		p := checker.Property(strings.ToLower(strings.TrimSpace(name)))
		if !checker.IsProperty(p) && !slices.Contains(recorded.Extra, p) {
			return cli.Usage("--property: there is no property %q; docs/reference/verdicts.md lists them", name)
		}
		c.Properties = append(c.Properties, p)
	}
	if c.Object = foreign.Object(strings.ToLower(c.model)); c.model != "" && c.Object != foreign.Register &&
		c.Object != foreign.KeyValue {
		if c.Model, err = answers.ParseModel(c.model); err != nil {
			return cli.Usage("--model: %w", err)
		}
		c.Object, c.Guarantees = foreign.Lock, c.Model.Guarantees
	}
	g := &c.Guarantees
	g.Leased = g.Leased || c.lease > 0
	guarantees := map[string]*bool{
		"reentrant": &g.Reentrant, "fenced": &g.Fenced, "leased": &g.Leased, "renewed": &g.Renewed, "fair": &g.Fair,
		"notifies-loss": &g.NotifiesLoss,
	}
	for _, name := range c.guarantees {
		guaranteed := guarantees[strings.ToLower(strings.TrimSpace(name))]
		if guaranteed == nil {
			return cli.Usage("--guarantee %q: want %s", name, guaranteeNames)
		}
		*guaranteed = true
	}
	return cmp.Or(disk.CheckNotInput(c.trim, c.page),
		disk.CheckApart(disk.Output{Option: "--trim", Path: c.trim}, disk.Output{Option: "--page", Path: c.page}))
}

func (c *checkCommand) run(cmd *cobra.Command, args []string) error {
	if err := c.read(args); err != nil {
		return err
	}
	out, code, unread := cmd.OutOrStdout(), cli.ExitExpected, 0
	for i, name := range args {
		result, err := cli.UntilInterrupted(cmd.Context(), func() (*checked, error) { return c.check(cmd.InOrStdin(), name) })
		if err == nil {
			if code = worseCheck(code, result.code()); i > 0 && c.output == "text" {
				fmt.Fprintln(out)
			}
			err = c.report(cmd, result)
		} else if _, failure := cli.Outcome(err); failure == cli.ExitUsage && !errors.As(err, new(cli.UsageError)) {
			if c.output == "json" {
				_ = json.NewEncoder(out).Encode(unreadable{name, cli.OneLine(err.Error())}) // the command fails anyway
			}
			if len(args) > 1 {
				fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", cli.ProgramName(), cli.OneLine(err.Error()))
				code, unread, err = worseCheck(code, cli.ExitUsage), unread+1, nil
			}
		}
		if message, failure := cli.Outcome(err); err != nil {
			return &cli.ExitError{Code: worseCheck(code, failure), Message: message}
		}
	}
	if unread > 0 {
		return cli.Fail(code, fmt.Sprintf("%d of %s could not be read", unread, quantity.Plural(len(args), "file")))
	}
	return cli.Exit(code)
}

// worseCheck merges two exit codes. An unreadable file must not hide a violation in another.
func worseCheck(a, b int) int {
	order := []int{cli.ExitExpected, cli.ExitUnknown, cli.ExitUsage, cli.ExitViolation, cli.ExitInternal}
	return order[max(slices.Index(order, a), slices.Index(order, b))]
}

// check reads and checks one file.
func (c *checkCommand) check(stdin io.Reader, name string) (*checked, error) {
	r, name, err := c.reader.Read(stdin, name)
	if err != nil {
		return nil, err
	}
	err = cmp.Or(r.CheckScale("--lease", c.lease), r.CheckScale("--liveness-bound", c.LivenessBound))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	with := c.Checker
	if with.Object = cmp.Or(c.Object, r.Object); with.Object != foreign.Lock && (c.trim != "" || c.page != "") {
		return nil, cli.Usage("--trim and --page are only for locks, and %s is the history of a %s", name, with.Object)
	}
	if with.Object == foreign.Lock && c.reading.Initial+c.reading.NilRead != "" {
		return nil, cli.Usage("--initial and --nil-read are not for locks, and %s is the history of one", name)
	}
	if r.Header.ServerOnly && with.Properties == nil {
		with.Properties = checker.ServerProperties()
	}
	if recorded := checker.RecordedOptions(&r.History); c.model == "" {
		with.Guarantees = cmp.Or(with.Guarantees, recorded.Guarantees)
		with.LivenessBound, with.Margin = cmp.Or(with.LivenessBound, recorded.LivenessBound), recorded.Margin
	}
	r.Header.Permits = cmp.Or(c.Model.Permits, r.Header.Permits)
	r.SetRefusals(c.refusals)
	with.UnrecordedFaults = r.Format != foreign.Picklock &&
		!slices.ContainsFunc(r.Events, func(e history.Event) bool { return e.Process == history.ProcessFault })
	result, err := c.checkReadings(name, r, with)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	result.AssumedModel = c.model == ""
	return result, nil
}

// report prints a result and writes the files that were asked for.
func (c *checkCommand) report(cmd *cobra.Command, result *checked) error {
	if c.output == "text" {
		result.write(cmd.OutOrStdout())
	} else if err := json.NewEncoder(cmd.OutOrStdout()).Encode(result); err != nil {
		return cli.Internal(err)
	}
	if c.trim == "" && c.page == "" {
		return nil
	}
	return cli.DoUntilInterrupted(cmd.Context(), func() error {
		return result.writeEvidence(cmd.ErrOrStderr(), c.trim, c.page)
	})
}
