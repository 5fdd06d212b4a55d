package launch

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/pipe"
	"github.com/picklock-dev/picklock/internal/base/pipe/answers"
	"github.com/picklock-dev/picklock/internal/harness/testbuild"
)

// gateVariable makes a binary with the engine run gates in place of its tests.
const gateVariable = "PICKLOCK_GATE"

// call is a request with the state of the calling process, which a test may have changed and its workers inherit.
type call struct {
	Request Request
	Folder  string
	Environ [][]byte // a JSON string would lose invalid UTF-8
}

// start runs a gate, in this process if that has the engine. The channel is closed after the last message.
func start(r Request) <-chan Message {
	messages := make(chan Message)
	send := func(m Message) { messages <- m }
	go func() {
		defer close(messages)
		if Linked != nil {
			Linked.Gate(r, send)
		} else if err := gateInProcess(r, send); err != nil {
			send(Message{Kind: Lost, Text: err.Error()})
		}
	}()
	return messages
}

// gateProcess runs gates until its input ends, which it also does if the test's process dies.
type gateProcess struct {
	command  *exec.Cmd
	calls    io.WriteCloser
	answers  io.Closer
	messages *json.Decoder
}

// kept is the process that has the results of the earlier locks, for -picklock.result-format; nil if there is none.
var kept *gateProcess

func gateInProcess(r Request, send func(Message)) (err error) {
	p := kept
	if p == nil {
		p, err = startGateProcess(r.Build.Program)
	}
	if err != nil {
		return err
	}
	err = p.run(r, send)
	if err == nil && (kept != nil || r.Options.Format != "") {
		kept = p
		return nil
	}
	kept = nil
	return errors.Join(err, p.calls.Close(), p.command.Wait(), p.answers.Close())
}

func startGateProcess(program string) (*gateProcess, error) {
	c := exec.Command(program, "-test.run=^$") // by such a flag, some init functions know that they are in a test
	c.Dir, c.Stderr = testbuild.StartFolder, os.Stderr
	c.Env = append(c.Environ(), gateVariable+"=1", "GORACE="+os.Getenv("GORACE")+" atexit_sleep_ms=0")
	calls, err := c.StdinPipe()
	if err != nil {
		return nil, err
	}
	messages, err := pipe.Start(c)
	if err != nil {
		return nil, err
	}
	return &gateProcess{c, calls, messages, json.NewDecoder(messages)}, nil
}

func (p *gateProcess) run(r Request, send func(Message)) (err error) {
	c := call{Request: r}
	c.Folder, err = os.Getwd()
	if err != nil {
		return err
	}
	for _, variable := range os.Environ() {
		c.Environ = append(c.Environ, []byte(variable))
	}
	err = json.NewEncoder(p.calls).Encode(c)
	for m := (Message{}); err == nil && m.Kind != Done; {
		if m, err = p.receive(); err == nil {
			send(m)
		}
	}
	return err
}

func (p *gateProcess) receive() (m Message, err error) {
	err = p.messages.Decode(&m)
	return m, err
}

// Link is called by the engine's init function. In the process of a gate it does not return, so that neither the user's
// TestMain nor a test runs there.
func Link(engine Engine) {
	Linked = engine
	if os.Getenv(gateVariable) == "" {
		return
	}
	calls := make(chan call)
	go func() {
		for input := json.NewDecoder(os.Stdin); ; {
			var c call
			if input.Decode(&c) != nil { // the test has ended, perhaps in the middle of a gate
				os.Exit(0)
			}
			calls <- c
		}
	}()
	for c := range calls {
		if err := c.enter(); err != nil {
			sendMessage(Message{Kind: Done, Text: err.Error()})
		} else {
			engine.Gate(c.Request, sendMessage)
		}
	}
}

func (c call) enter() error {
	os.Clearenv()
	for _, variable := range c.Environ {
		name, value, _ := strings.Cut(string(variable), "=")
		_ = os.Setenv(name, value) // Windows lists variables without a name
	}
	return os.Chdir(c.Folder)
}

func sendMessage(m Message) {
	_ = json.NewEncoder(answers.Writer).Encode(m) // if the test has ended, the end of the input ends this process
}
