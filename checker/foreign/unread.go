package foreign

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// These match what other recorders call a lease and a renewal, in lower case and without separators.
var (
	leaseKey = regexp.MustCompile(
		`^(?:own)?(?:ttl|lease|expir(?:es|e|y|ation)(?:in|after)?)` +
			`(time|duration|[num]?s|(?:nano|micro|milli)(?:s|seconds)|secs?|seconds|mins?|minutes|hours)?$`)
	renewalWord = regexp.MustCompile(strings.Join(renewals, "|") + `|extend|touch|^ping|expire`)
)

// maxUnreadLease keeps identifiers and dates from being read as leases. A TTL or a lease with a unit in its name is
// neither, and may be up to maxNamedLease.
const maxUnreadLease, maxNamedLease = 24 * time.Hour, 365 * 24 * time.Hour

// unitOfSuffix has the endings of leaseKey that name a unit.
var unitOfSuffix = map[string]time.Duration{
	"ns": time.Nanosecond, "us": time.Microsecond, "ms": time.Millisecond, "millis": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "seconds": time.Second,
	"nanos": time.Nanosecond, "nanoseconds": time.Nanosecond, "micros": time.Microsecond,
	"microseconds": time.Microsecond, "milliseconds": time.Millisecond,
	"min": time.Minute, "mins": time.Minute, "minutes": time.Minute, "hours": time.Hour,
}

// leaseField is an unknown key with the unit of its numbers.
type leaseField struct {
	key  string
	unit time.Duration
}

// unreadLease is an ignored field that may be the lease of its call. Its unit is 0 unless its name has one.
type unreadLease struct {
	leaseField
	text string
}

func (e *entry) noteLease(key string, v *value) {
	if !v.isScalar() {
		return
	}
	if match := leaseKey.FindStringSubmatch(separators.Replace(strings.ToLower(key))); match != nil {
		e.leases = append(e.leases, unreadLease{leaseField{key, unitOfSuffix[match[1]]}, v.text})
	}
}

// length reads the field as a lease, or returns 0. The unit is for a bare number.
func (u unreadLease) length(unit time.Duration) time.Duration {
	if length, err := time.ParseDuration(u.text); err == nil {
		return max(length, 0)
	}
	number, err := strconv.ParseFloat(u.text, 64)
	nanoseconds := math.Round(number * float64(unit))
	longest := maxUnreadLease
	if u.unit != 0 && !strings.Contains(strings.ToLower(u.key), "expir") {
		longest = maxNamedLease
	}
	if err == nil && nanoseconds > 0 && nanoseconds <= float64(longest) {
		return time.Duration(nanoseconds)
	}
	return 0
}

// possibleUnits returns the unit in a field's name, or else all from that of the file's times up to seconds. They are
// sorted by their distance from --lease, so that a question names the smallest difference that changes the verdict.
func (in *interpretation) possibleUnits(field unreadLease) (units []time.Duration) {
	if field.unit != 0 {
		return []time.Duration{field.unit}
	}
	for unit := max(in.timeUnit, time.Nanosecond); unit <= time.Second; unit *= 1000 {
		units = append(units, unit)
	}
	distance := func(unit time.Duration) time.Duration { return (field.length(unit) - in.Lease).Abs() }
	slices.SortStableFunc(units, func(x, y time.Duration) int { return cmp.Compare(distance(x), distance(y)) })
	return units
}

// unreadLeases yields the fields that may be the lease of an acquire or renewal, with the positions of their events.
func (in *interpretation) unreadLeases(yield func(int, unreadLease) bool) {
	for _, c := range in.calls {
		if !c.setsLease() || c.ownLease() > 0 {
			continue
		}
		for _, position := range []int{c.begin, c.end} {
			for _, field := range in.originOf(position).leases {
				if !yield(position, field) {
					return
				}
			}
		}
	}
}

// readLeaseFields gives each acquire and renewal the lease in the field that the reading names, or else asks for one.
func (in *interpretation) readLeaseFields() {
	if in.Lease == 0 || in.IgnoreValues {
		return
	}
	if in.leaseField.key == "" {
		in.askAboutLeaseFields()
		return
	}
	for position, field := range in.unreadLeases {
		if length := field.length(in.leaseField.unit); field.key == in.leaseField.key && length > 0 {
			in.Events[position].Lease = length
		}
	}
}

// unitsThatRepeatLease has, for each field, the units in which one of its values equals --lease.
func (in *interpretation) unitsThatRepeatLease() map[string][]time.Duration {
	units := map[string][]time.Duration{}
	for _, field := range in.unreadLeases {
		_, err := strconv.ParseFloat(field.text, 64)
		for _, unit := range in.possibleUnits(field) {
			if err == nil && field.length(unit) == in.Lease && !slices.Contains(units[field.key], unit) {
				units[field.key] = append(units[field.key], unit)
			}
		}
	}
	return units
}

// askAboutLeaseFields has a question for each possible unit of a field. With --lease 2s, a "ttl" of 120 may be 120 ms
// or two minutes. If that field is 2000 in another call, it counts milliseconds.
func (in *interpretation) askAboutLeaseFields() {
	asked, known := map[leaseField]bool{}, in.unitsThatRepeatLease()
	for position, field := range in.unreadLeases {
		units := known[field.key]
		if units == nil {
			units = in.possibleUnits(field)
		}
		for _, unit := range units {
			answer, length := leaseField{field.key, unit}, field.length(unit)
			if length == 0 || length == in.Lease || asked[answer] {
				continue
			}
			asked[answer] = true
			in.ask(fmt.Sprintf("%s: %.60q may be a lease of %v", in.where(position), field.key, length),
				`record it as "own_lease" in the unit of the times if it is, or else pass --value ignore`, true,
				func(r *Reading) { r.leaseField = answer })
		}
	}
}

func resemblesRenewal(operation string) bool {
	return renewalWord.MatchString(separators.Replace(strings.ToLower(operation)))
}

// noteAsRenewal keeps what an unknown operation would be under the name "renew". The call is nil unless e is a return.
func (m *importer) noteAsRenewal(e, call *entry) {
	renamed, scratch := *e, newImporter(m.format)
	renamed.F = history.Extend
	if e.Type == history.Invoke {
		scratch.object(&renamed)
	} else if call == nil || call.asRenewal == nil || scratch.returned(&renamed, call.asRenewal) != nil {
		return
	}
	renamed.value, renamed.unknown = nil, nil // as in add, to save memory
	e.asRenewal = &renamed
}

// renameToRenewal turns the calls of an unknown operation into renewals.
func (r *Recording) renameToRenewal(operation string) {
	for i := range r.Events {
		e := &r.Events[i]
		if !e.ByClient() || e.F != operation {
			continue
		}
		if renamed := r.originOf(i).asRenewal; renamed != nil {
			e.Type, e.Key, e.Owner, e.Inconclusive = renamed.Type, renamed.Key, renamed.Owner, renamed.Inconclusive
		}
		e.F, e.Key = history.Extend, cmp.Or(e.Key, DefaultLock)
	}
}

// askAboutUnknownRenewals finds the ignored operations that resemble a renewal, and are called while a lease runs.
func (in *interpretation) askAboutUnknownRenewals() {
	if in.Renewal != "" || in.renewalName != "" {
		return
	}
	for _, ignored := range in.Ignored {
		if !resemblesRenewal(ignored.Operation) {
			continue
		}
		if position, found := in.firstDuringLease(ignored.Operation); found {
			in.ask(fmt.Sprintf("%s: the unknown operation %.60q may extend a lease", in.where(position), ignored.Operation),
				`rename it to "renew" if it does, or else pass --renewal own`, true,
				func(r *Reading) { r.renewalName = ignored.Operation })
		}
	}
}

// firstDuringLease finds the first event of an operation that comes before the end of an earlier call's lease.
func (in *interpretation) firstDuringLease(operation string) (position int, found bool) {
	var leasesEnd time.Duration
	calls := in.calls
	for i := range in.Events {
		for ; len(calls) > 0 && calls[0].begin < i; calls = calls[1:] {
			c := &calls[0]
			if lease := cmp.Or(c.ownLease(), in.Header.Lease); c.setsLease() && lease > 0 {
				leasesEnd = max(leasesEnd, later(c.result.Time, lease))
			}
		}
		if e := &in.Events[i]; e.ByClient() && e.F == operation && e.Time < leasesEnd {
			return i, true
		}
	}
	return 0, false
}
