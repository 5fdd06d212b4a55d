package corpus

import (
	"slices"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/examples/defects"
	"github.com/picklock-dev/picklock/examples/forms"
)

// form is the design of that name in forms.Forms or forms.Kinds. Its bugs are the safeguards that it can lack.
func form(name string) *design {
	for _, f := range slices.Concat(forms.Forms, forms.Kinds) {
		if f.Name == name {
			return &design{name: name, lock: f.Without, bugs: f.Safeguards}
		}
	}
	panic("package forms has no lock " + name)
}

// subject is the design of that name in defects.Subjects.
func subject(name string) *design {
	for _, s := range defects.Subjects {
		if s.Name == name {
			return &design{name: "defects-" + name, lock: func(bug string) picklock.Lock { return s.With(bug) }, bugs: s.Bugs}
		}
	}
	panic("package defects has no lock " + name)
}
