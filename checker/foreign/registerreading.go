package foreign

import (
	"fmt"
	"slices"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// The values of Reading.NilRead.
const (
	NilIsEmpty   = "empty"   // the register had no value, as in Porcupine's model
	NilIsUnknown = "unknown" // it may have had any, as in Knossos's
)

// Nil is the value of Reading.Initial for a register that begins without one.
const Nil = "nil"

// askAboutRegister asks for what Knossos has in its model, and so not in its files.
func (in *interpretation) askAboutRegister() {
	const mostInitialValues = 8
	var initial []string
	askedAboutNil := in.NilRead != ""
	calls, written := map[int]int{}, map[string]int{} // positions, by process and by key
	for i := range in.Events {
		e := &in.Events[i]
		if e.Type == history.Invoke {
			calls[e.Process] = i
		}
		if !e.ByClient() || e.Type != history.OK {
			continue
		}
		seen := e.Value
		if e.F == cas {
			seen, _, _ = Pair(in.Events[calls[e.Process]].Value)
		}
		firstWrite, wasWritten := written[e.Key]
		mayBeInitial := e.F != history.Write && seen != "" && (!wasWritten || calls[e.Process] < firstWrite)
		if mayBeInitial && in.Initial == "" && len(initial) < mostInitialValues && !slices.Contains(initial, seen) {
			initial = append(initial, seen)
			in.ask(fmt.Sprintf("%s: %q may be the register's initial value", in.where(i), visible.Short(seen)),
				"pass it as --initial if it is, or else --initial nil", false, func(r *Reading) { r.Initial = seen })
		}
		if e.F == "read" && seen == "" && !askedAboutNil {
			askedAboutNil = true
			in.ask(in.where(i)+": a read of nil may stand for any value, as in Knossos",
				"pass --nil-read unknown if it does, or else --nil-read empty", false,
				func(r *Reading) { r.NilRead = NilIsUnknown })
		}
		if e.F != "read" && !wasWritten {
			written[e.Key] = i
		}
	}
}
