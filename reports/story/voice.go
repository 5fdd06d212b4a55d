package story

import (
	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/facts/subject"
	"github.com/picklock-dev/picklock/checker/history"
)

// voice is how the counterexamples of one subject are worded.
type voice struct {
	*subject.Subject

	// labels take precedence over the common ones.
	labels map[string]string
	// step words what only this subject has. It returns false for anything else.
	step func(*teller, int, *ranked) bool
	// method names a call, and methodOf the call that sent a request.
	method   func(*teller, *history.Event) string
	methodOf func(*dataLog, *ledger.Entry) string
	// sender says where a request is from, and request also when it was sent.
	sender  func(*dataLog, *ledger.Entry) string
	request func(wording, *ledger.Entry) string
}

func voiceOf(h *history.Header) voice {
	s := subject.Of(h)
	lock := voice{
		Subject: s,
		step:    func(*teller, int, *ranked) bool { return false },
		method:  (*teller).lockMethod, methodOf: (*dataLog).lockMethod,
		sender: (*dataLog).lockSender, request: wording.lockRequest,
	}
	application := voice{
		Subject: s, labels: functionLabels, step: (*teller).functionStep,
		method:   func(*teller, *history.Event) string { return "the " + s.Name },
		methodOf: func(*dataLog, *ledger.Entry) string { return "" },
		sender:   (*dataLog).functionSender,
		request:  func(w wording, e *ledger.Entry) string { return w.say("%s, sent at %s,", e, e.Sent) },
	}
	return subject.Table[voice]{Lock: lock, Job: application, Loop: application}.For(s)
}

func (t *teller) method(invoke *history.Event) string { return t.voice.method(t, invoke) }
func (d *dataLog) method(e *ledger.Entry) string      { return d.t.voice.methodOf(d, e) }
func (d *dataLog) sender(e *ledger.Entry) string      { return d.t.voice.sender(d, e) }
