// Package forms keeps the released import path of a test fixture, which is in examples/internal/forms.
//
// Deprecated: This fixture serves picklock's own tests. For an example, see examples/textbook.
package forms

import "github.com/picklock-dev/picklock/examples/internal/forms"

// The fixture's types.
type (
	Form     = forms.Form
	KnownBug = forms.KnownBug
	Lacks    = forms.Lacks
	Refuted  = forms.Refuted
	Report   = forms.Report
	Unbuilt  = forms.Unbuilt
)

// The fixture's variables.
var (
	Forms          = forms.Forms
	Kinds          = forms.Kinds
	KnownBugs      = forms.KnownBugs
	OtherReports   = forms.OtherReports
	RefutedReports = forms.RefutedReports
	Variants       = forms.Variants
)
