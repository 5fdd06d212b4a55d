package story

import "github.com/picklock-dev/picklock/checker/explain/cause"

// ofActivity words what a client was doing.
func (w wording) ofActivity() string {
	switch w.Fact {
	case cause.Hung:
		if w.Request.IsHandshake() {
			return w.say("%s still had a connection open at %s whose handshake was unanswered", w.Member, w.To)
		}
		return w.say("the connection of %s was still open at %s", w.request(w.Request), w.To)
	case cause.Disconnected:
		text := w.say("%s lost a connection at %s, and none had worked again by %s", w.Member, w.From, w.To)
		if w.Request != nil {
			text += w.say(" (it last tried to connect at %s)", w.Request.Sent)
		}
		return text
	case cause.NoSession:
		return w.say("the session of %s expired at %s, and it had made no new one by %s", w.Member, w.From, w.To)
	case cause.AskedAgain:
		return w.say("the acquire did not succeed with that, and read %s again at %s", w.Value, w.Request.Time)
	case cause.OldToken:
		return w.say("%s still sent the token with which %s had written %s", w.Request, w.Value.By, w.Value)
	case cause.WroteInVain:
		return w.say("%s kept writing to a broken connection, last at %s", w.Member, w.To)
	case cause.Starved:
		return w.say("no task of %s could run at %s, since its event loop had been blocked from %s on", w.Member, w.To,
			w.From) + site(Source(w.Clause.Source))
	case cause.Refreshed:
		return w.say("%s did not get the lock at %s, and gave %s a new TTL of %s", w.Request, w.Request.Time, w.Value,
			w.Value.Value.TTL)
	}
	return ""
}
