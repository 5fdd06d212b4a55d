package plan

import "strings"

// defaultCases is the limit on the seeds in the suite's enumerated scenarios. It is not read from the scenario, since a
// seed must keep its case under any limit.
const defaultCases = 600

// repeatsLast moves a case to the end if its disturbance has already met the same command of the same line, in another
// role, entry point or caller. Otherwise a large program would use up its seeds on the first rows of the table.
// Races between calls stay, since they depend on what each caller does around the line.
func repeatsLast(all []StepCase) []StepCase {
	type meeting struct {
		disturbance     *disturbance
		source, command string
		phase           Phase
		behind          bool
	}
	var first, repeats []StepCase
	met := map[meeting]bool{}
	for _, c := range all {
		if at := c.Step; at != nil && at.Source != "" && at.Kind != WorkStep && !(c.Races() && c.disturbance.eachCall) {
			command, _, _ := strings.Cut(at.Name, "#")
			m := meeting{c.disturbance, at.Source, command, at.Phase, at.Behind}
			if met[m] {
				repeats = append(repeats, c)
				continue
			}
			met[m] = true
		}
		first = append(first, c)
	}
	return append(first, repeats...)
}
