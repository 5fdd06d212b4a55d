package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

const ignoredReceipt = "line %d: %q in a reply is a receipt for the hold, and not the name of its lock"

// requestedLocks is the set of the keys of all acquires.
func requestedLocks(calls []call) map[string]bool {
	requested := map[string]bool{}
	for _, c := range calls {
		if acquires(c.F) {
			requested[c.Key] = true
		}
	}
	return requested
}

// redeemReceipts moves each call whose key is the receipt of an earlier acquire to the lock of that acquire.
func (r *Recording) redeemReceipts() {
	calls := r.lockCalls()
	requested, lockOf := requestedLocks(calls), map[string]string{}
	for _, c := range calls {
		if lock, known := lockOf[c.Key]; known && !requested[c.Key] {
			r.origins[c.begin].name = c.Key
			c.setKey(lock)
		} else if receipt := r.origins[c.end].name; acquires(c.F) && receipt != "" {
			lockOf[receipt] = c.Key
		}
	}
}

// nameLocks takes the locks of the calls without a key from their values, if the reading says so.
func (in *interpretation) nameLocks() error {
	if !in.ValueIsLock {
		in.askAboutNames()
		return nil
	}
	nameOf := func(c call) string {
		return cmp.Or(in.originOf(c.begin).name, in.originOf(c.end).name, strings.TrimPrefix(c.Value, ":"))
	}
	named := slices.IndexFunc(in.calls, func(c call) bool { return acquires(c.F) && nameOf(c) != "" })
	for _, c := range in.calls {
		switch {
		case c.Key != DefaultLock:
		case nameOf(c) != "":
			c.setKey(nameOf(c))
		case acquires(c.F) && c.failed() && named >= 0: // it had no effect, so any lock will do
			c.setKey(nameOf(in.calls[named]))
			c.result.Inconclusive = true
			in.remark("an acquire that fails without naming its lock is not checked")
		case acquires(c.F) || queries(c.F):
			return fmt.Errorf("%s calls %s without a value or a key: give it the name of its lock", in.where(c.begin), c.F)
		}
	}
	in.Assumed.withdraw(OneLock)
	in.Assumed.withdraw(IgnoredName)
	return nil
}

// askAboutNames finds out whether the values of the acquires can be the names of their locks. In a call they can as
// well be those of clients or machines, and in a reply they can be receipts.
func (in *interpretation) askAboutNames() {
	first, doubt := "", ""
	inEveryCall, inReplies := true, false
	compare := func(position int) {
		if name := in.originOf(position).name; doubt == "" && name != "" && name != first {
			doubt = fmt.Sprintf("%s: the values %q and %q may name different locks", in.where(position),
				visible.Short(first), visible.Short(name))
		}
	}
	processOf := map[string]int{}
	for _, c := range in.calls {
		if !acquires(c.F) {
			continue
		}
		if c.Key != DefaultLock || in.IgnoreValues {
			return
		}
		position := c.begin
		if in.originOf(position).name == "" {
			position, inEveryCall = c.end, false
		}
		o := in.originOf(position)
		if o.name == "" {
			continue
		}
		process, seen := processOf[o.name]
		// A key that only one process ever gets is a receipt.
		inReplies = inReplies || position != c.begin && (!o.namedKey || seen && process != c.Process)
		processOf[o.name], first = c.Process, cmp.Or(first, o.name)
		compare(position)
	}
	for _, c := range in.calls {
		if inEveryCall && first != "" && c.F == history.Release {
			compare(c.begin)
		}
	}
	if doubt != "" && (inEveryCall || inReplies) {
		in.ask(doubt, "pass --value lock if they do, or else --value ignore", inReplies,
			func(r *Reading) { r.ValueIsLock = true })
	}
}

// readTokens takes the number that a grant returns as its token, if the reading says so.
func (in *interpretation) readTokens() {
	if !in.ValueIsToken {
		return
	}
	for _, c := range in.calls {
		token, whole := quantity.Whole(strings.TrimSuffix(c.result.Value, "N"))
		if acquires(c.F) && c.succeeded() && whole && c.result.Token == 0 {
			c.result.Token, c.result.ZeroToken = token, token == 0
		}
	}
	in.Assumed.withdraw(IgnoredToken)
}

// MissingToken describes the first grant without a token, or returns "". A re-entry needs none.
func (r *Recording) MissingToken(reentrant bool) string {
	count, latest := map[clientLock]int{}, map[string]clientLock{}
	for _, c := range r.lockCalls() {
		hold := clientLock{r.clientOf(&c), c.Key}
		switch {
		case c.F == history.Release:
			count[hold] = max(count[hold]-1, 0)
		case !acquires(c.F) || !c.succeeded() || c.Read:
		case c.Token != 0 || c.result.Token != 0 || c.result.ZeroToken,
			reentrant && count[hold] > 0 && latest[c.Key] == hold:
			count[hold]++
			latest[c.Key] = hold
		default:
			return r.where(c.end) + `: this grant has no token; record it as "token", or pass --value token if it is the value`
		}
	}
	return ""
}
