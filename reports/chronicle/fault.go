package chronicle

import (
	"cmp"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/faults"
)

// ReadFault reads the fault that a history tells of. One that was recorded elsewhere can have any text: then the fault
// has no kind, and is told as it stands.
func ReadFault(text string) faults.Fault {
	fault, _ := faults.Parse(text)
	return fault
}

// FaultWords says in plain words what a fault did, and to whom.
func FaultWords(e *history.Event) (who, what string) {
	if fault := ReadFault(e.Command); fault.Kind != 0 {
		if fault.Kind == faults.FailOver {
			fault.By = e.Wait
		}
		//nolint:forbidigo // this words the event itself
		if f := e.Fault; f != nil && f.From != "" { // the text may name a role, such as holder
			fault.Link.From, fault.Link.To = faults.NodeRef(f.From), faults.NodeRef(f.To)
		}
		return fault.Describe(e.Node)
	}
	return cmp.Or(e.Node, "somewhere"), "fault: " + e.Command
}

// FaultLabel is the text of a fault as far as it fits into a plot.
func FaultLabel(text, machine string) string {
	if fault := ReadFault(text); fault.Kind != 0 {
		return fault.Label(machine)
	}
	return text
}
