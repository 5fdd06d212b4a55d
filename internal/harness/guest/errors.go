package guest

import (
	"errors"
	"fmt"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/declared"
	"github.com/picklock-dev/picklock/internal/base/lockcode"
)

// raised takes the action of that name.
func (m *machine) raised(a *action) {
	e := &lockcode.Exception{Err: errors.New(a.text), Text: a.text, At: lockcode.Blame(lockcode.Parse(a.detail))}
	if c := m.callNumbered(a.id); c != nil {
		c.raised = e
	} else {
		m.errors.Raised(e)
	}
}

// passedOn is the error of a call that ends with the scenario's own failure or cancellation, in the guest's words.
type passedOn struct{ error }

func (passedOn) Unwrap() error { return declared.ErrWork }

// applicationError adds to the error of a job or a loop what the guest has said about it.
func (c *call) applicationError(err error) error {
	m := c.handle.machine
	m.guest.mutex.Lock()
	defer m.guest.mutex.Unlock()
	switch {
	case err != nil && c.raised != nil:
		return &lockcode.Exception{Err: err, Text: c.raised.Text, At: c.raised.At}
	case err != nil && !m.exited.Load() && (m.workFailed || c.ctx.Err() != nil):
		return passedOn{err}
	}
	return err
}

// constructorError is the error of a constructor in one line. Its text in the guest's answer ends with the stack.
func (c *call) constructorError(err error) error {
	c.handle.machine.guest.mutex.Lock()
	defer c.handle.machine.guest.mutex.Unlock()
	message, stack, _ := strings.Cut(err.Error(), "\n")
	e := lockcode.Exception{Text: message, At: lockcode.Blame(lockcode.Parse(stack))}
	if c.raised != nil {
		e = *c.raised
	}
	e.Err = errors.New(strings.Join(strings.Fields(e.Text), " ") + stackEnds(stack))
	return &e
}

// unloaded ends the test of code that fails to load before its first connection. After that, a fault or another process
// may be the cause, and the failure can be a defect.
func (m *machine) unloaded(a *action) {
	if m.hasDialed {
		return
	}
	err := fmt.Errorf("%w: %s", lockcode.ErrUnloadable, loadErrorOf(*a).Message)
	m.process.Fail(&lockcode.Exception{Err: err, Text: err.Error(), At: lockcode.Blame(lockcode.Parse(a.detail))})
}

func loadErrorOf(a action) *LoadError { return &LoadError{a.text + stackEnds(a.detail), a.detail} }

// constructionFailure finds what would end every run, among the actions of a construction; nil if nothing does.
func constructionFailure(actions []action) *LoadError {
	hasDialed := false
	for _, a := range actions {
		if a.verb == "refuse" || a.verb == "unloaded" && !hasDialed {
			return loadErrorOf(a)
		}
		hasDialed = hasDialed || a.verb == "dial"
	}
	return nil
}
