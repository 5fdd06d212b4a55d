// Package defects keeps the released import path of a test fixture, which is in examples/internal/defects.
package defects

import "github.com/picklock-dev/picklock/examples/internal/defects"

// Subject is [defects.Subject].
type Subject = defects.Subject

// Subjects is [defects.Subjects].
var Subjects = defects.Subjects
