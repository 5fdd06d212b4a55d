// Package trail describes one run of an exhaustive search as data, so that a worker process can make it.
package trail

// Route says which alternatives a run takes. By default it takes the first at each choice, which is the fastest.
type Route struct {
	// Deviations maps the index of a choice to another alternative.
	Deviations map[int]int `json:",omitempty"`
	// Walk, unless it is zero, is the seed from which all alternatives are drawn instead.
	Walk uint64 `json:",omitempty"`
	// Properties are the ones to check.
	Properties []string
}

// Choice is a point of a run with several alternatives.
type Choice struct {
	State       uint64 // a hash of all on which the rest of the run depends
	Ways, Taken int
}

// Trail is what a run met on its Route.
type Trail struct {
	Choices []Choice
	// Narrowed says that only the smallest value of some range was tried, and Unfinished that a workload was still
	// running when faults ended.
	Narrowed, Unfinished bool `json:",omitempty"`
}
