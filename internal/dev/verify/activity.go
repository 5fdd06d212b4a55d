package verify

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
)

// The checks of what a client was doing.

func (c claim) hung() bool {
	e := c.request
	return e.Client == c.Member && e.Sent <= c.To && e.Arrived == 0 && (e.Reset == 0 || e.Reset > c.To) &&
		(e.Closed == 0 || e.Closed > c.To)
}

func (c claim) disconnected() bool {
	return slices.ContainsFunc(c.log.Outages, c.beginsPeriod) && !c.any(func(e *evidence.Entry) bool {
		return isRequest(e) && e.Client == c.Member && e.Closed == 0 && c.From < e.Arrived && e.Arrived < c.To
	})
}

func (c claim) wroteInVain() bool { return c.To > 0 && c.log.DeadWrites[c.Member] == c.To }

func (c claim) starved() bool { return slices.ContainsFunc(c.log.BlockedLoops, c.beginsPeriod) }

func (c claim) noSession() bool {
	return c.any(func(e *evidence.Entry) bool {
		return e.Kind == evidence.Expired && e.Client == c.Member && e.Time == c.From
	}) && !c.any(func(e *evidence.Entry) bool {
		return e.Kind == evidence.Executed && e.Client == c.Member && e.Error != "SessionExpired" && c.From < e.Time &&
			e.Time < c.To
	})
}

func (c claim) oldToken() bool {
	return c.by.Client == c.request.Client && c.by.Call != c.request.Call && c.made.After != nil &&
		slices.ContainsFunc(c.request.Args[1:], func(arg string) bool {
			return arg != c.key && slices.Contains(c.by.Args[1:], arg)
		})
}

func (c claim) beginsPeriod(p evidence.Period) bool {
	return p.Machine == c.Member && p.From == c.From && c.From <= c.To && (p.To == 0 || p.To >= c.To)
}

// undidItsWrites reports whether an acquire added no member that it kept, and left each counter as it was.
func (c claim) undidItsWrites() bool {
	var added []string
	balance := 0
	for _, e := range c.requests(c.Event) {
		for _, x := range e.Changes {
			switch {
			case c.Header.LockKeys != nil && !slices.Contains(c.Header.LockKeys, x.Key):
			case x.After == nil || x.After.Collection:
				added = slices.DeleteFunc(added, func(member string) bool { return !holds(x.After, member) })
				added = append(added, newMembers(x)...)
			default:
				balance += amount(x.After) - amount(x.Before)
			}
		}
	}
	return c.Header.Permits > 1 && len(added) == 0 && balance == 0
}

func newMembers(x evidence.Change) (names []string) {
	if x.After == nil {
		return nil
	}
	for _, m := range x.After.Members {
		if !holds(x.Before, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}
