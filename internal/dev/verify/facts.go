package verify

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// checks says for each fact what the record must show.
var checks = map[cause.Fact]func(claim) bool{
	cause.Wrote: func(c claim) bool { return isRequest(c.request) && wrote(c.request, c.key, c.made.After, "") },
	cause.Deleted: func(c claim) bool {
		return c.request == c.by && isRequest(c.by) && holds(c.made.Before, c.Member) && !holds(c.made.After, c.Member) &&
			c.writtenByOther(c.made.Before)
	},
	cause.Changed: func(c claim) bool {
		return c.request == c.by && isRequest(c.by) && c.made.After != nil && c.writtenByOther(c.made.Before) &&
			(c.request.Call != c.other.Call || c.request.Call == 0)
	},
	cause.TTLSet: func(c claim) bool { return c.request == c.by && c.gaveTTL() && c.made.After.Deadline != 0 },
	cause.LastWrote: func(c claim) bool {
		return c.request == c.by && c.made.After.Deadline == 0 && c.valueAt(c.store, c.key, c.To-1) == c.made.After
	},
	cause.Prolonged: func(c claim) bool {
		all := c.prolonging(c.From, c.To)
		return c.request == c.by && len(all) == c.Count && all[len(all)-1] == c.request
	},
	cause.TTLKept: func(c claim) bool {
		return c.Event.Type == history.OK && !slices.ContainsFunc(c.requests(c.Event), func(e *evidence.Entry) bool {
			return setsTTL(change(e, c.key))
		})
	},
	cause.ExpiryAdvanced: func(c claim) bool {
		if c.Member == "" {
			return c.request == c.by && c.made.After.Deadline < c.made.Before.Deadline
		}
		return c.request == c.by && score(c.made.After, c.Member) < score(c.made.Before, c.Member)
	},
	cause.Expired: func(c claim) bool {
		return c.request == c.by && c.by.Kind == evidence.Expired && c.made.After == nil && c.made.Before.Deadline != 0
	},
	cause.Lapsed: func(c claim) bool {
		record := c.Event.Record
		return record != nil && record.Expires != 0 &&
			c.To.Milliseconds()-c.Event.Time.Milliseconds() == record.Expires-record.Now
	},
	cause.ExpiredAtOnce: func(c claim) bool {
		return slices.ContainsFunc(append(slices.Clone(c.request.Nested), c.request.Command), func(x evidence.Command) bool {
			return x.Error == "" && slices.ContainsFunc(x.Args, isExpiry) && c.valueAfter(c.request, x.Args[1]) == nil
		})
	},
	cause.OldTimestamp: func(c claim) bool {
		return wrote(c.request, c.key, c.made.After, "") && c.other.Call == c.request.Call &&
			c.other.Sent < c.request.Time && slices.Contains(c.other.Args, c.made.After.Data)
	},
	cause.SessionExpired: func(c claim) bool {
		return c.request.Kind == evidence.Expired &&
			(c.Value == nil && c.request.Client != "" || c.request == c.by && c.made.After == nil && c.made.Before.Ephemeral)
	},
	cause.Vanished: func(c claim) bool {
		return c.request == c.by && c.made.After == nil && (c.by.Kind == evidence.Restored || c.by.Kind == evidence.External)
	},
	cause.NotReplicated: func(c claim) bool {
		return change(c.other, c.key).After != nil && c.other.Server != c.store && !c.any(func(e *evidence.Entry) bool {
			return c.position(e) < c.position(c.other) && e.Server == c.other.Server && wrote(e, c.key, c.made.After, "")
		})
	},
	cause.Present: func(c claim) bool {
		return c.other == c.by && c.by.Time <= c.To && holds(c.valueAt(c.store, c.key, c.To), c.Member)
	},
	cause.Gone:   func(c claim) bool { return c.request == c.by && c.made.After == nil },
	cause.Stayed: claim.stayed,
	cause.NoTTL: func(c claim) bool {
		return c.made.After.Deadline == 0 && !c.made.After.Ephemeral &&
			(c.other == nil || change(c.request, c.key).Before.Deadline != 0)
	},
	cause.AskedAgain: func(c claim) bool {
		call, _ := c.call(c.request)
		writer, _ := c.call(c.other)
		return call == writer && c.other.Arrived != 0 && c.other.Arrived <= c.request.Sent &&
			slices.Contains(words(c.request), c.key)
	},
	cause.AmongEphemeral: func(c claim) bool {
		return !c.made.After.Ephemeral && c.any(func(e *evidence.Entry) bool {
			return slices.ContainsFunc(e.Changes, func(x evidence.Change) bool {
				v := c.valueAt("", x.Key, c.To)
				return v != nil && v.Ephemeral
			})
		})
	},
	cause.Reappeared: func(c claim) bool {
		deleted := change(c.other, c.key)
		return c.by.Kind == evidence.Restored && holds(c.made.After, c.Member) && isRequest(c.other) &&
			holds(deleted.Before, c.Member) && !holds(deleted.After, c.Member)
	},
	cause.Revived: func(c claim) bool {
		deleted := change(c.other, c.key)
		return c.request == c.by && c.made.Before == nil && isRequest(c.other) && c.other.Client != c.by.Client &&
			c.position(c.other) < c.position(c.by) && deleted.After == nil && deleted.Before.Data == c.made.After.Data
	},
	cause.Unbalanced: func(c claim) bool {
		sum := 0
		for _, e := range c.entries()[c.position(c.request):] {
			if x := change(e, c.key); e.Time <= c.To && e.Call != 0 && c.sameThread(e, c.request) {
				sum += amount(x.After) - amount(x.Before)
			}
		}
		return sum == c.Count && sum != 0
	},
	cause.CounterFell: func(c claim) bool {
		return c.request == c.by && c.position(c.other) < c.position(c.by) &&
			amount(change(c.other, c.key).After) == c.Count && amount(c.made.Before) < c.Count
	},

	cause.SameToken: func(c claim) bool {
		return sends(c.request, c.Member) && sends(c.other, c.Member) && !c.sameThread(c.request, c.other)
	},
	cause.ReusedToken: func(c claim) bool {
		writer := c.Value.Writer.Entry
		return sends(c.request, c.Member) && sends(writer, c.Member) && sends(c.other, c.Member) &&
			c.other.Sent < writer.Sent && c.sameThread(c.other, writer) && c.sameThread(c.request, writer) &&
			(c.request.Call <= writer.Call || c.request.Sent < writer.Sent)
	},
	cause.FenceApart: func(c claim) bool {
		return c.request != c.other && slices.Contains(c.requests(c.Event), c.request) &&
			slices.Contains(c.requests(c.Event), c.other) && len(c.other.Changes) > 0 && c.hasFence(c.request)
	},
	cause.FenceAbsent: func(c claim) bool { return won(c.Event) && !slices.ContainsFunc(c.requests(c.Event), c.hasFence) },

	cause.Returned: claim.returned,
	cause.Faulted:  claim.returned,
	cause.FailedAgain: func(c claim) bool {
		failed := 0
		for _, e := range c.Events {
			if e.Process == c.Event.Process && e.Index <= c.Event.Index && (e.Type == history.Fail || e.Error != "") {
				failed++
			}
		}
		return c.returned() && c.Event.Type != history.OK && c.Count > 0 && failed > c.Count
	},
	cause.Preceded:    func(c claim) bool { return c.returned() && c.Event.Type != history.OK && c.Event.Time <= c.From },
	cause.Acquired:    func(c claim) bool { return won(c.Event) },
	cause.Interrupted: func(c claim) bool { return won(c.Event) },
	cause.Unnoticed: func(c claim) bool {
		return won(c.Event) && c.made.After == nil && c.by.Time <= c.Event.Time && c.any(func(e *evidence.Entry) bool {
			return c.sentBy(e) && change(e, c.key).After != nil
		})
	},
	cause.WroteNothing: func(c claim) bool { return won(c.Event) && (len(c.serversWritten()) == 0 || c.undidItsWrites()) },
	cause.WroteToFew: func(c claim) bool {
		return won(c.Event) && len(c.serversWritten()) == c.Count && 2*c.Count <= c.log.Servers
	},
	cause.Held:       func(c claim) bool { return won(c.Event) && c.heldUntil() },
	cause.Deadline:   func(c claim) bool { return c.Event.ByClient() && c.Event.Deadline != 0 },
	cause.Waited:     func(c claim) bool { return c.invocation(c.Event).Time == c.From },
	cause.WaitsAt:    claim.waitsAt,
	cause.Crashed:    func(c claim) bool { return c.Event.F == history.Crash },
	cause.LossSignal: func(c claim) bool { return c.Event.F == history.Lost },
	cause.Aborted:    func(c claim) bool { return c.Event.F == history.Abort },

	cause.Declined: func(c claim) bool {
		found, sent := c.valueAfter(c.request, c.key), func(arg string) bool { return cmp.Or(arg, `""`) == c.Member }
		return c.request.Changes == nil && slices.Contains(words(c.request), c.key) && found.Data == c.made.After.Data &&
			(c.Member == "" || slices.ContainsFunc(c.request.Args, sent) && !slices.Contains(c.request.Args, found.Data))
	},
	cause.Unsuccessful: func(c claim) bool {
		e := c.request
		return slices.Contains(words(e), c.key) && e.Sent <= c.To && (e.Error != "" || e.Arrived == 0 || e.Arrived > c.To)
	},
	cause.Replied: func(c claim) bool { return isRequest(c.request) && c.request.Sent <= c.To },
	cause.Read:    claim.read,
	cause.LostRace: func(c claim) bool {
		_, result := c.call(c.other)
		triedAgain := c.any(func(e *evidence.Entry) bool {
			return e.Call == c.other.Call && c.position(e) > c.position(c.other) && slices.Contains(words(e), c.key)
		})
		return c.read() && c.other == c.by && (result == nil || !won(result) || triedAgain) &&
			slices.ContainsFunc(c.entries()[c.position(c.request):c.position(c.other)], func(e *evidence.Entry) bool {
				return wrote(e, c.key, c.made.Before, "")
			})
	},
	cause.Delayed: func(c claim) bool {
		_, result := c.call(c.request)
		return c.To == c.request.Arrived || c.To == c.request.Time && c.request.Arrived == 0 || c.To == result.Time
	},
	cause.Silent: claim.silent,
	cause.Listened: func(c claim) bool {
		listens := len(c.request.Topics) > 0 || slices.Contains(c.request.Args, "watch")
		return listens && c.made.After == nil && c.position(c.by) < c.position(c.request)
	},
	cause.Notified: func(c claim) bool {
		return c.request.Kind == evidence.Pushed && c.request.Arrived != 0 && c.request.Client == c.other.Client &&
			slices.ContainsFunc(c.request.Topics, func(topic string) bool { return slices.Contains(c.other.Topics, topic) })
	},
	cause.NotifiedEarly: func(c claim) bool {
		return c.request.Kind == evidence.Pushed && c.request.Arrived != 0 && c.made.After == nil &&
			slices.Contains(words(c.other), c.request.Topics[0]) && c.position(c.other) < c.position(c.request) &&
			c.position(c.request) < c.position(c.by)
	},
	cause.Watched: func(c claim) bool {
		return slices.Contains(c.request.Args, "watch") && !c.any(func(e *evidence.Entry) bool {
			return e.Call == c.request.Call && !c.inBackground(e) && c.position(e) > c.position(c.request) &&
				strings.HasPrefix(e.Args[0], "getChildren")
		})
	},
	cause.WatchedLater: func(c claim) bool {
		return slices.Contains(c.request.Args, c.key) && c.other.Call == c.request.Call && len(c.other.Changes) > 0 &&
			!c.any(func(e *evidence.Entry) bool {
				return c.position(e) < c.position(c.other) && change(e, c.key).Key != "" &&
					c.valueAt("", c.key, c.other.Time) != nil
			})
	},
	cause.Repeated: func(c claim) bool {
		return c.Count == len(slices.DeleteFunc(c.entries(), func(e *evidence.Entry) bool {
			return e.Call != c.request.Call || e.Sent < c.From || e.Sent > c.To || e.Arrived == 0
		}))
	},
	cause.RetriedLate: func(c claim) bool {
		call, result := c.call(c.request)
		return c.request == c.by && c.made.After != nil && acquires(call) && !won(result) &&
			result.Index <= c.request.SentAfter && c.other.Call == c.request.Call && c.other.Changes == nil &&
			c.other.Arrived != 0 && c.other.Arrived <= c.request.Sent
	},
	cause.Withdrew: func(c claim) bool {
		removals := slices.DeleteFunc(c.entries()[c.position(c.request):], func(e *evidence.Entry) bool {
			return !isRequest(e) || !slices.ContainsFunc(e.Changes, func(x evidence.Change) bool { return x.After == nil })
		})
		return c.request == c.by && c.made.After == nil && change(c.other, c.key).After != nil &&
			c.sameThread(c.request, c.other) && len(removals) >= c.Count
	},
	cause.Wanted: func(c claim) bool {
		return c.Value.Writer.Call == c.request.Call && slices.Contains(words(c.request), c.Member) &&
			c.valueAt(c.store, c.key, c.request.Time) != nil && c.valueAt(c.store, c.Member, c.request.Time) != nil
	},

	cause.Hung:         claim.hung,
	cause.Disconnected: claim.disconnected,
	cause.WroteInVain:  claim.wroteInVain,
	cause.Starved:      claim.starved,
	cause.NoSession:    claim.noSession,
	cause.OldToken:     claim.oldToken,

	cause.RefusedByOwnKey: func(c claim) bool {
		return c.other == c.by && c.made.Before == nil && c.other.Call == c.request.Call && c.request.Changes == nil &&
			c.other.Arrived <= c.request.Sent && slices.Equal(c.other.Args, c.request.Args)
	},
	cause.WentOn: func(c claim) bool { return c.To > 0 && c.log.WentOn[c.Event.Index] == c.To },

	cause.NeverRenewed: func(c claim) bool { return c.Header.Renews && !c.any(c.renews) },
	cause.NoRenewal:    func(c claim) bool { return !c.renewedBefore(c.To) && c.hold().End == c.To },
	cause.NextRenewal: func(c claim) bool {
		return c.request.Sent > c.From && c.request.Client == c.Event.Node && !c.renewedBefore(c.request.Sent)
	},
	cause.RenewalPeriod: func(c claim) bool {
		return c.request.Sent == c.To && c.From < c.To && c.any(func(e *evidence.Entry) bool {
			return e.Sent == c.From && slices.ContainsFunc(e.Changes, setsTTL)
		})
	},
	cause.RenewerEnded: claim.renewerEnded,
	cause.Ineffective: func(c claim) bool {
		return c.request.Arrived != 0 && c.request.Error == "" && slices.Contains(words(c.request), c.key) &&
			!setsTTL(change(c.request, c.key)) && c.valueAt(c.request.Server, c.key, c.request.Time) != nil
	},
	cause.Missed: func(c claim) bool {
		gone := c.made.After == nil || c.request.Server != c.by.Server // a promoted replica may never have had the key
		return c.renews(c.request) && c.sentBy(c.request) && len(c.request.Changes) == 0 && gone &&
			c.position(c.by) < c.position(c.request) && c.request.Arrived != 0 && c.request.Arrived < c.To && c.heldUntil()
	},
	cause.BesideRelease: func(c claim) bool {
		return c.inBackground(c.request) && c.Event.F == history.Release && c.request.Client == c.Event.Node &&
			c.request.SentAfter < c.Event.Index && c.request.Arrived > c.invocation(c.Event).Time
	},
	cause.SentAfterEnd: func(c claim) bool {
		sent := slices.DeleteFunc(c.entries(), func(e *evidence.Entry) bool {
			return !isRequest(e) || e.Client != c.Event.Node || !c.inBackground(e) || e.SentAfter < c.Event.Index ||
				!slices.Contains(words(e), c.key)
		})
		return slices.Contains(sent, c.other) && slices.Contains(sent, c.request) && len(sent) >= c.Count
	},
	cause.RenewedUnheld: func(c claim) bool {
		return len(c.request.Changes) > 0 && !c.heldBySender()
	},

	cause.Fault: func(c claim) bool {
		return c.Event.F == history.FaultApplied && (c.request == nil || slices.Contains(c.request.Faults, c.Event.Index))
	},
	cause.Preempted:  claim.wasPreempted,
	cause.NeedsClock: func(c claim) bool { return c.Event.Fault.Kind.SetsClock() && c.log.WithoutClockFaults != nil },
}

func (c claim) read() bool {
	return c.request.Kind == evidence.Executed && len(c.request.Changes) == 0 && c.request.Call == c.other.Call &&
		slices.Contains(words(c.request), c.key) && c.request.Sent < c.other.Sent
}

func isExpiry(word string) bool {
	word = strings.ToUpper(word)
	return strings.Contains(word, "EXPIRE") || word == "PXAT" || word == "EXAT"
}

func sends(e *evidence.Entry, token string) bool {
	return isRequest(e) && slices.ContainsFunc(words(e), func(word string) bool { return strings.Contains(word, token) })
}

func score(v *evidence.Value, member string) float64 {
	i := slices.IndexFunc(v.Members, func(m evidence.Member) bool { return m.Name == member })
	x, _ := strconv.ParseFloat(v.Members[i].Value, 64)
	return x
}

// amount is the number in a value, or that of its members.
func amount(v *evidence.Value) int {
	if v == nil {
		return 0
	} else if v.Collection {
		return len(v.Members)
	}
	n, _ := strconv.Atoi(v.Data)
	return n
}
