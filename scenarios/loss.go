package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/declared"
)

// VaryLoss is the share of the packets that all links drop during the whole run, such as 5%. With values that are no
// percentages, it is a lock's option of that name.
const VaryLoss Quantity = declared.LossParameter

const droppedShare Quantity = "drop " + varied

func (v Variation) isPercentage() bool { return strings.HasSuffix(v.Value, "%") }

// checkLossUnits gives a zero among percentages their unit, and refuses any other bare number among them.
func checkLossUnits(all []Variation) error {
	if all[0].Quantity != VaryLoss || !slices.ContainsFunc(all, Variation.isPercentage) {
		return nil
	}
	for i, v := range all {
		if v.Value == "0" && !slices.Contains(all, Variation{VaryLoss, "0%"}) {
			all[i].Value = "0%"
		} else if !v.isPercentage() {
			return v.lossError()
		}
	}
	return nil
}

func (v Variation) lossError() error {
	return fmt.Errorf("%s: want percentages from 0%% to 100%% with their unit, such as loss=0%%,0.5%%,5%%", v)
}

// resolveLoss replaces VaryLoss by its fault, unless it is an option of the lock. The parameters of a user's lock are
// not known yet, so a percentage is one only if the scenario sets it already.
func (v Variation) resolveLoss(lock impl.Entry, s *Scenario) (Variation, error) {
	expectation, _ := s.Expects(lock.Name)
	isOwn := expectation.Knobs[string(VaryLoss)] != "" ||
		slices.ContainsFunc(lock.Knobs, func(k impl.Knob) bool { return k.Name == string(VaryLoss) })
	if v.Quantity != VaryLoss || isOwn || lock.Library && !v.isPercentage() {
		return v, nil
	}
	drop := Variation{droppedShare, v.Value}
	if _, _, err := drop.Fault(); err != nil {
		return v, v.lossError()
	}
	return drop, nil
}

// DropsPackets reports whether some seed of some lock can get the fault "drop".
func (s *Scenario) DropsPackets() bool {
	templates := slices.Clone(s.Faults)
	for _, e := range s.Implementations {
		templates = append(templates, e.Faults...)
	}
	isDrop := func(t faults.Template) bool { return t.Low().Kind == faults.Drop }
	return slices.ContainsFunc(templates, isDrop) || slices.Contains(s.Swarm, faults.Drop)
}
