// Package signatures keeps the released import path of a test fixture, which is in examples/internal/signatures.
package signatures

import "github.com/picklock-dev/picklock/examples/internal/signatures"

// Subject is [signatures.Subject].
type Subject = signatures.Subject

// Subjects is [signatures.Subjects].
var Subjects = signatures.Subjects

// OtherSeeds is [signatures.OtherSeeds].
const OtherSeeds = signatures.OtherSeeds
