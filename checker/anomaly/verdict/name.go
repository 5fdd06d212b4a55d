package verdict

import (
	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/anomaly"
)

// Failed is the result of a run that did not finish.
const Failed = "failed"

const whyLinearizable = "one lock whose holds can expire can have given these grants"

var names = map[anomaly.Kind]string{
	anomaly.Overlap: "two holders", anomaly.StaleWrite: "stale write", anomaly.Stuck: "stuck",
	anomaly.Refused: "token refused",
}

// Name is what people read for a kind of anomaly, in every output.
func Name(kind anomaly.Kind) string { return names[kind] }

var qualifiers = map[checker.Result]string{checker.Violated: ", not linearizable", checker.Holds: ", but linearizable"}

// Qualifier follows the name of an overlap, and gives the verdict on its linearizability. It is "" if that is unknown.
func Qualifier(linearizability checker.Result) string { return qualifiers[linearizability] }
