package gates

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/examples/defects"
	"github.com/picklock-dev/picklock/examples/forms"
	"github.com/picklock-dev/picklock/examples/limitations"
	"github.com/picklock-dev/picklock/examples/mutation/less"
	"github.com/picklock-dev/picklock/examples/signatures"
	"github.com/picklock-dev/picklock/examples/trial"
)

// Every name that 136acdfb exported from the fixtures must compile under its released import path and with its type.
var (
	_ = [][]defects.Subject{defects.Subjects}
	_ = [][]forms.Form{forms.Forms, forms.Kinds, forms.Variants}
	_ = [][]forms.KnownBug{forms.KnownBugs}
	_ = [][]forms.Unbuilt{forms.OtherReports}
	_ = [][]forms.Refuted{forms.RefutedReports}
	_ = []any{forms.Report{}, forms.Lacks(func(string) bool { return false })}
	_ = [][]limitations.Design{limitations.Broken, limitations.Correct, limitations.Relatives}
	_ = [][]signatures.Subject{signatures.Subjects}
	_ = []string{signatures.OtherSeeds, less.Everything}
	_ = []error{less.ErrAbsent}
	_ = []func(picklock.Lock, string) []less.Variant{less.Variants}
	_ = []func(picklock.Lock) picklock.Lock{less.WithoutUntil}
	_ = []func(string) func(bool) picklock.Lock{trial.Port}
)
