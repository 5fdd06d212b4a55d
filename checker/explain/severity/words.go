package severity

import (
	"cmp"
	"fmt"
	"time"

	"github.com/picklock-dev/picklock/checker/facts/subject"
)

var commonWords = map[Effect]string{
	WrongData: "the data ends up wrong", Crash: "the code crashes", WrongResult: "a call fails or answers wrongly",
	Unfair: "a waiter is overtaken", Leak: "goroutines leak", Unstable: "a holder loses its lock early",
}

// ownWords has one phrase for Blocked and Delayed, to which the time is added.
var ownWords = subject.Table[map[Effect]string]{
	Lock: map[Effect]string{
		WrongData: "fencing tokens are out of order", Duplicate: "too many clients hold the lock",
		Unprotected: "a holder is left without its lock", Blocked: "blocks a client",
	},
	Job: map[Effect]string{
		Duplicate: "the work runs twice", Unprotected: "a call is left without its lock", Blocked: "blocks the job",
	},
	Loop: map[Effect]string{
		Duplicate: "two machines lead", Unprotected: "the duty runs without the lock", Blocked: "stops the duty",
		Unstable: "the leader changes without need",
	},
}

// Describe words a severity, as in "blocks the job for 30 s; seen with a failed call". It is "" for an unknown one.
func (s Severity) Describe(of *subject.Subject) string {
	text := s.DescribeEffect(of)
	switch {
	case text == "" || s.Needs == "":
		return text
	case s.Fault == "":
		return text + "; seen without any fault"
	}
	text += "; seen with " + s.Fault
	if s.Length > 0 {
		text += " of " + roughly(s.Length)
	}
	if s.Among {
		text += ", among other faults"
	}
	return text
}

// DescribeEffect is Describe without the faults.
func (s Severity) DescribeEffect(of *subject.Subject) string {
	own := ownWords.For(of)
	switch s.Effect {
	case Blocked:
		return own[Blocked] + " indefinitely"
	case Delayed:
		return own[Blocked] + " for " + roughly(s.Delay)
	}
	return cmp.Or(own[s.Effect], commonWords[s.Effect])
}

func roughly(d time.Duration) string {
	switch {
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d h", d.Round(time.Hour)/time.Hour)
	case d >= 5*time.Minute:
		return fmt.Sprintf("%d min", d.Round(time.Minute)/time.Minute)
	case d >= 3*time.Second:
		return fmt.Sprintf("%d s", d.Round(time.Second)/time.Second)
	}
	return fmt.Sprintf("%d ms", d.Round(time.Millisecond)/time.Millisecond)
}
