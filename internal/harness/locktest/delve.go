package locktest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/picklock-dev/picklock/internal/harness/testbuild"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// DebugVariable is set in a worker that runs under a debugger.
const DebugVariable = "PICKLOCK_DEBUGGED"

// Stop is where a debugger stops: at an instant, and then at a machine's source line if File is set.
type Stop struct {
	At      time.Duration
	Machine string
	File    string
	Line    int
}

// script is the Delve commands that lead to the stop.
func (s Stop) script() string {
	text := "break " + testbuild.Module + "/scenarios/runner.breakpoint\ncontinue\n"
	if s.File != "" {
		const sim = testbuild.Module + "/sim"
		onMachine := fmt.Sprintf("(*(**%q)(uintptr(&runtime.curg.labels))).process.node.name == %q",
			sim+".task", s.Machine)
		// A client that had to connect first passed the line in an earlier instant.
		text += fmt.Sprintf("break line %s:%d\nbreak write %s.(*wireConn).Write\n", s.File, s.Line, sim)
		text += fmt.Sprintf("condition line %s\ncondition write %[1]s\ncontinue\n", onMachine)
	}
	return text + "clearall\n"
}

// Delve returns the command that runs a worker under Delve, with one run as its only task.
func (p *Package) Delve(setup runner.Setup, stop Stop) (*exec.Cmd, error) {
	if p.worker != nil {
		return nil, errors.New("only a Go lock can run under Delve")
	}
	setup.BreakAt = &stop.At
	task, err := json.Marshal(map[string]any{"implementation": setup.Implementation, "run": setup})
	input, script := filepath.Join(p.temporary, "task.json"), filepath.Join(p.temporary, "delve.txt")
	err = errors.Join(err, os.WriteFile(input, task, 0o600), os.WriteFile(script, []byte(stop.script()), 0o600))
	p.Choose([]string{setup.Implementation})
	worker := p.Worker(context.Background())
	delve := exec.Command("dlv", append([]string{
		"exec", "--allow-non-terminal-interactive", "--init", script, "-r", "stdin:" + input, p.Program, "--",
	}, append(worker.Args[1:], "-test.v=false")...)...)
	delve.Dir, delve.Env = worker.Dir, append(worker.Env, DebugVariable+"=1")
	return delve, err
}
