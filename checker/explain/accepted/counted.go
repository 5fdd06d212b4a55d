package accepted

import (
	_ "embed" // for counted.txt
	"strings"
)

// countedScenarios has a line for each scenario that an entry's count refers to, with the most default seeds that it
// may have. The list never grows, so a scenario that is added to the suite cannot push a count over its limit.
//
//go:embed counted.txt
var countedScenarios string

// Counts reports whether the default seeds of a scenario of the suite are part of an entry's count.
func Counts(scenario string) bool {
	return strings.Contains("\n"+countedScenarios, "\n"+baseName(scenario)+" ")
}

// baseName removes the suffix of a scenario's variants for other kinds of locks.
func baseName(scenario string) string {
	return strings.TrimSuffix(strings.TrimSuffix(scenario, "-read"), "-keys")
}
