package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/findings"
	"github.com/picklock-dev/picklock/checker/history"
)

// ofTokens compares the fencing tokens of the two grants that a stale or refused write cites.
func (r *run) ofTokens() *diagnosis {
	kinds := []string{findings.KindStaleWrite, findings.KindTokenFell, findings.KindTokenReused}
	if !slices.Contains(kinds, r.Violation.Kind) {
		return nil
	}
	var grants []*history.Event
	for _, index := range r.Violation.Events {
		if e := r.Event(index); e != nil && ledger.Acquires(e) && e.Type == history.OK {
			grants = append(grants, e)
		}
	}
	if len(grants) != 2 {
		return nil
	}
	earlier, later := r.about(Token, r.Op(grants[0])), r.about(Token, r.Op(grants[1]))
	loss, lost := lastBetween(r.Log.DataLosses, 0, later.Event.Time)
	switch {
	case r.header.Checks != nil && !r.header.Checks.Fenced:
		return found(NoTokens, earlier)
	case earlier.Event.Token == 0, later.Event.Token > earlier.Event.Token, r.isNamed(TokenCountedOnClient):
		return nil
	case lost:
		return found(ServerLosesTokens, Clause{Fact: DataLost, From: loss}, earlier, later)
	case r.explained.Kind != nil:
		return nil
	}
	return found(TokenFalls, earlier, later)
}
