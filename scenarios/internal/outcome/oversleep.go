package outcome

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/upgrade"
)

// Oversleep says whether the waiters of a user-supplied lock skip attempts that can only be refused again, see
// sim.Oversleep. So do clients that spin outside of an acquire, and the pauses grow after which picklock repeats an
// acquire. The zero value skips nothing.
type Oversleep struct {
	// After is how many attempts of each call are never skipped.
	After int
	// UntilHeal makes it Sparing once liveness is checked.
	UntilHeal bool `json:",omitempty"`
	// Brief leaves out more of what only repeats itself: a waiter tries once for each change, and endless programs stop
	// soon after the last fault, also on ZooKeeper. Jobs and loops ignore it.
	Brief bool `json:",omitempty"`
}

const (
	// FewAttempts is the usual After.
	FewAttempts = 2
	// SpinningAttempts is the least After of a Sparing run.
	SpinningAttempts = 2048

	afterPrefix, briefSuffix, untilHealSuffix = "after-", "-brief", "-until-heal"
)

// String is the form in replay files and scripts, such as "after-2-until-heal"; "" for the zero value.
func (o Oversleep) String() string {
	if o.After == 0 {
		return ""
	}
	text := afterPrefix + strconv.Itoa(o.After)
	if o.Brief {
		text += briefSuffix
	}
	if o.UntilHeal {
		text += untilHealSuffix
	}
	return text
}

// ParseOversleep reads what String writes.
func ParseOversleep(text string) (o Oversleep, err error) {
	text = upgrade.Oversleep(text)
	number, untilHeal := strings.CutSuffix(strings.TrimPrefix(text, afterPrefix), untilHealSuffix)
	number, o.Brief = strings.CutSuffix(number, briefSuffix)
	o.After, err = strconv.Atoi(number)
	if o.UntilHeal = untilHeal; err != nil || o.After < 1 || o.String() != text {
		return Oversleep{}, fmt.Errorf("want a number of attempts, as in %s or %s", Oversleep{After: FewAttempts},
			Oversleep{After: FewAttempts, UntilHeal: true})
	}
	return o, nil
}

// Sparing oversleeps only where a run could not be afforded otherwise, as when a waiter spins for minutes.
func (o Oversleep) Sparing() Oversleep {
	if o.After == 0 {
		return o
	}
	return Oversleep{After: max(o.After, SpinningAttempts)}
}
