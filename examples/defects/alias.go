// Package defects keeps the released import path of a test fixture, which is in examples/internal/defects.
//
// Deprecated: This fixture serves picklock's own tests. For an example, see examples/textbook.
package defects

import "github.com/picklock-dev/picklock/examples/internal/defects"

// Subject is [defects.Subject].
type Subject = defects.Subject

// Subjects is [defects.Subjects].
var Subjects = defects.Subjects
