// Package chance makes the randomness of a process repeat.
//
// A lock from elsewhere draws from crypto/rand and math/rand, which all runs of a process share. So such runs go one at
// a time, each with both seeded:
//
//	chance.Prepare(t)
//	chance.Seed(t, 17)
//
// The top-level functions of math/rand/v2 cannot be seeded.
package chance
