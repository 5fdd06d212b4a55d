// Package repairs tests the code that "picklock explain" shows. Each excerpt is a part of a lock in examples/textbook,
// and has a broken variant that the suite must fail with a defect that shows this excerpt.
package repairs
