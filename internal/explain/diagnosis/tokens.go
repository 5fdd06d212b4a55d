package diagnosis

import (
	"time"
)

// OfTokens diagnoses the fencing token of a grant at an instant, which is not above that of an earlier hold.
func (rec Recording) OfTokens(earlier, later int64, at time.Duration) Diagnosis {
	if earlier == 0 {
		return Diagnosis{Flaw: NoTokens}
	}
	if loss, lost := lastBetween(rec.DataLosses, 0, at); lost {
		return *found(ServerLosesTokens, "after the fault at %s, the token %d followed %d", loss, later, earlier)
	}
	return *found(TokenFalls, "it is %d after %d", later, earlier)
}
