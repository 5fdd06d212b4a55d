package corpus

import (
	"slices"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/defects"
	"github.com/picklock-dev/picklock/internal/tests/programs/forms"
	"github.com/picklock-dev/picklock/internal/tests/programs/limitations"
	"github.com/picklock-dev/picklock/internal/tests/programs/trial"
)

// form is the design of that name in package forms. Its bugs are the safeguards that it can lack.
func form(name string) *design {
	for _, f := range slices.Concat(forms.Forms, forms.Kinds, forms.Variants) {
		if f.Name == name {
			return &design{name: name, lock: f.Without, bugs: f.Safeguards}
		}
	}
	panic("package forms has no lock " + name)
}

// briefForm is form with a lease of one second, which makes runs cheaper and late replies likelier.
func briefForm(name string) *design {
	without := form(name).lock
	return &design{name: name + "-1s", lock: func(bug string) picklock.Lock {
		lock := without(bug)
		lock.Lease = time.Second
		return lock
	}}
}

// unfairReadWrite lets readers overtake a writer. That is a bug only if it claims to be fair.
var unfairReadWrite = &design{name: "unfair-read-write", lock: func(bug string) picklock.Lock {
	lock := form("read-write").lock("")
	lock.Fair = bug == "claims fairness"
	return lock
}}

// port is the design of that name in package trial. Its one bug is called "reported".
func port(name string) *design {
	build := trial.Port(name)
	if build == nil {
		panic("package trial has no port " + name)
	}
	return &design{name: "trial-" + name, lock: func(bug string) picklock.Lock { return build(bug == "reported") }}
}

// boundary is the design of that name in package limitations. Its one bug is called "broken".
func boundary(name string) *design {
	for _, d := range slices.Concat(limitations.Broken, limitations.Correct, limitations.Relatives) {
		if d.Name == name {
			return &design{name: name, lock: func(bug string) picklock.Lock { return d.Lock(bug == "broken") }}
		}
	}
	panic("package limitations has no lock " + name)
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
