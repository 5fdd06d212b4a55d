package cause

import "strings"

// Mistake tells apart the bugs that can have one name in one call, and that need different fixes. It ends a signature,
// as in "loop [after release]". Entries list these words, so they are never renamed.
type Mistake string

// The mistakes. The steps of a Repair say which facts show each.
const (
	AfterRelease  Mistake = "after release"
	DeletedByPeer Mistake = "deleted by a rival"
	SharedToken   Mistake = "shared token"
	NotHeld       Mistake = "not held"

	StillRenewed  Mistake = "still renewed"
	WrongToken    Mistake = "wrong token"
	FailedRelease Mistake = "failed release"
	NoRelease     Mistake = "no release"

	LateCleanup   Mistake = "late cleanup"
	FailedRenewal Mistake = "failed renewal"
	EarlyRelease  Mistake = "early release"

	NoRequest    Mistake = "no request"
	IgnoredReply Mistake = "ignored reply"

	// The last event before a loop stopped asking for the lock.
	AfterError   Mistake = "after an error"
	AfterRefusal Mistake = "after a refusal"
	AfterExpiry  Mistake = "after an expiry"
	AfterSuccess Mistake = "after a success"
)

var mistakes = []Mistake{
	AfterRelease, DeletedByPeer, SharedToken, NotHeld, StillRenewed, WrongToken, FailedRelease, NoRelease, LateCleanup,
	FailedRenewal, EarlyRelease, NoRequest, IgnoredReply, AfterError, AfterRefusal, AfterExpiry, AfterSuccess,
}

func (m Mistake) suffix() string { return " [" + string(m) + "]" }

// With adds a mistake, which may be "", to the signature of a defect that blames a call.
func (d Defect) With(m Mistake) Defect {
	if m != "" && d.Signature != Unattributed {
		d.Signature += m.suffix()
	}
	return d
}

// CutMistake divides a signature into its place and its mistake.
func CutMistake(signature string) (place string, m Mistake) {
	for _, m := range mistakes {
		if place, found := strings.CutSuffix(signature, m.suffix()); found {
			return place, m
		}
	}
	return signature, ""
}
