package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/accepted"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/scenarios"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// KnownDefect is a defect or a warning of one lock that is accepted in every scenario.
type KnownDefect struct {
	impl.KnownDefect
	Implementation string
	// In names the scenarios and seeds that Seeds counts; "" = the default seeds of the suite.
	In string
	// Place is the entry's file, line and column; "" = the lock itself lists it.
	Place string
}

type defectEntry struct{ Implementation, Name, Seeds, Signatures, Needs, In, Reason document.Text }

// read validates the entry. A missing key is reported at the position of the entry.
func (e *defectEntry) read(locks *runner.Locks, file string, before []KnownDefect) (k KnownDefect, err error) {
	at := cmp.Or(e.Name, e.Implementation, e.Seeds, e.Signatures, e.Needs, e.In, e.Reason,
		document.Text{Line: 1, Column: 1})
	lock, err := locks.Catalogue().Lookup(e.Implementation.Value)
	if err != nil {
		return k, document.At(cmp.Or(e.Implementation, at), fmt.Errorf("implementation: %w", err))
	}
	k = KnownDefect{
		KnownDefect: impl.KnownDefect{
			Name: e.Name.Value, Reason: strings.Join(strings.Fields(e.Reason.Value), " "),
			Signatures: strings.Join(strings.Fields(e.Signatures.Value), " "), Needs: e.Needs.Value,
		},
		Implementation: lock.Name, In: strings.Join(strings.Fields(e.In.Value), " "),
		Place: fmt.Sprintf("%s:%d:%d", file, at.Line, at.Column),
	}
	if k.Seeds, err = strconv.Atoi(e.Seeds.Value); err != nil {
		return k, document.At(cmp.Or(e.Seeds, at), errors.New("seeds: want the number of seeds that show the defect"))
	}
	if err := accepted.Check(k.KnownDefect, scenarios.Warnings()); err != nil {
		return k, document.At(at, err)
	}
	if i := slices.IndexFunc(before, k.same); i >= 0 {
		return k, document.At(at, fmt.Errorf("%s, %s is listed twice; the other is at %s", k.Implementation, k.Name,
			before[i].Place))
	}
	return k, nil
}

func (k KnownDefect) same(other KnownDefect) bool {
	return k.Implementation == other.Implementation && accepted.Duplicates(k.KnownDefect, other.KnownDefect)
}

func (k KnownDefect) write(text *strings.Builder) {
	fmt.Fprintf(text, "  - implementation: %s\n    name: %s\n    seeds: %d\n", document.Quote(k.Implementation), k.Name,
		k.Seeds)
	if k.Signatures != "" {
		fmt.Fprintf(text, "    signatures: %s\n", document.Quote(k.Signatures))
	}
	if k.Needs != "" {
		fmt.Fprintf(text, "    needs: %s\n", document.Quote(k.Needs))
	}
	if k.In != "" {
		fmt.Fprintf(text, "    in: %s\n", document.Quote(k.In))
	}
	fmt.Fprintf(text, "    reason: %s\n", document.Quote(k.Reason))
}

// acceptedFor lists what a row's lock accepts itself, and then the further entries of a baseline, which may be nil.
func (b *Baseline) acceptedFor(row *Row) (all []KnownDefect) {
	entry, _ := row.Locks.Lookup(row.Implementation) // an unknown lock has no entries
	for _, k := range entry.Known {
		all = append(all, KnownDefect{KnownDefect: k, Implementation: row.Implementation})
	}
	if b == nil {
		return all
	}
	for _, k := range b.Defects {
		overridden := slices.ContainsFunc(entry.Known, func(own impl.KnownDefect) bool { return own.Name == k.Name })
		if k.Implementation == row.Implementation && !overridden {
			all = append(all, k)
		}
	}
	return all
}
