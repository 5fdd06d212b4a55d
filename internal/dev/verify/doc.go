// Package verify checks a counterexample against the record of its run. The project's tests call it on every broken
// lock of the corpus.
//
// It is written apart from the code that it checks, and as plainly as possible: it takes from a clause only which
// entries and events are cited, and reads everything else from the history, the evidence and the trace.
package verify
