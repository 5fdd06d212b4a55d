// Package less keeps the released import path of a test fixture, which is in examples/internal/mutation/less.
//
// Deprecated: This fixture serves picklock's own tests. For an example, see examples/textbook.
package less

import (
	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/examples/internal/mutation/less"
)

// Variant is [less.Variant].
type Variant = less.Variant

// ErrAbsent is [less.ErrAbsent].
var ErrAbsent = less.ErrAbsent

// Everything is [less.Everything].
const Everything = less.Everything

// Variants calls [less.Variants].
func Variants(lock picklock.Lock, needed string) []Variant { return less.Variants(lock, needed) }

// WithoutUntil calls [less.WithoutUntil].
func WithoutUntil(lock picklock.Lock) picklock.Lock { return less.WithoutUntil(lock) }
