package plan

import "strings"

// repeatsLast gives the repeats the last seeds. It applies beyond rankingLimit, whatever limit the scenario has, since
// a seed must keep its case under any limit.
func repeatsLast(all []StepCase) []StepCase {
	var first, repeats []StepCase
	for i, isRepeat := range findRepeats(all) {
		if isRepeat {
			repeats = append(repeats, all[i])
		} else {
			first = append(first, all[i])
		}
	}
	return append(first, repeats...)
}

// findRepeats marks each case whose disturbance has already met the same command of the same line, in another role,
// entry point or caller. A race between calls is no repeat: it depends on what each caller does around the line.
func findRepeats(all []StepCase) []bool {
	type meeting struct {
		disturbance     *disturbance
		source, command string
		phase           Phase
		behind          bool
	}
	isRepeat, met := make([]bool, len(all)), map[meeting]bool{}
	for i, c := range all {
		if at := c.Step; at != nil && at.Source != "" && at.Kind != WorkStep && !(c.Races() && c.disturbance.eachCall) {
			command, _, _ := strings.Cut(at.Name, "#")
			m := meeting{c.disturbance, at.Source, command, at.Phase, at.Behind}
			isRepeat[i], met[m] = met[m], true
		}
	}
	return isRepeat
}
