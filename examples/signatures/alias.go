// Package signatures keeps the released import path of a test fixture, which is in examples/internal/signatures.
//
// Deprecated: This fixture serves picklock's own tests. For an example, see examples/textbook.
package signatures

import "github.com/picklock-dev/picklock/examples/internal/signatures"

// Subject is [signatures.Subject].
type Subject = signatures.Subject

// Subjects is [signatures.Subjects].
var Subjects = signatures.Subjects

// OtherSeeds is [signatures.OtherSeeds].
const OtherSeeds = signatures.OtherSeeds
