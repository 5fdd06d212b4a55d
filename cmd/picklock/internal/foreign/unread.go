package foreign

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
)

// These match what other recorders call a lease and a renewal, in lower case and without separators.
var (
	leaseKey = regexp.MustCompile(
		`^(own)?(ttl|lease|expir(e|es|y|ation)(in|after)?)(time|duration|[num]?s|secs?|seconds|millis)?$`)
	renewalWord = regexp.MustCompile(strings.Join(renewals, "|") + `|extend|touch|^ping|expire`)
)

// maxUnreadLease keeps identifiers and dates from being read as leases.
const maxUnreadLease = 24 * time.Hour

// unreadLease is an ignored field that may be the lease of its call.
type unreadLease struct{ key, text string }

func (e *entry) noteLease(key string, v *value) {
	if v.isScalar() && leaseKey.MatchString(separators.Replace(strings.ToLower(key))) {
		e.leases = append(e.leases, unreadLease{key, v.text})
	}
}

// length reads the field as a lease, or returns 0. A bare number gets the unit that brings it closest to --lease, and
// none that is finer than the file's times. With --lease 2s, both 30 and 30000 are 30 s.
func (in *interpretation) length(field unreadLease) time.Duration {
	length, err := time.ParseDuration(field.text)
	if err == nil {
		return max(length, 0)
	}
	number, err := strconv.ParseFloat(field.text, 64)
	if err != nil {
		return 0
	}
	distance := func(nanoseconds float64) float64 { return math.Abs(math.Log(nanoseconds / float64(in.Lease))) }
	for unit := max(in.timeUnit, time.Nanosecond); unit <= time.Second; unit *= 1000 {
		candidate := math.Round(number * float64(unit))
		if candidate > 0 && candidate <= float64(maxUnreadLease) && distance(candidate) < distance(float64(length)) {
			length = time.Duration(candidate)
		}
	}
	return length
}

// readLeaseFields gives each acquire and renewal the lease in the field that the reading names. If it names none, there
// is a question for each field that differs from --lease.
func (in *interpretation) readLeaseFields() {
	if in.Lease == 0 || in.IgnoreValues {
		return
	}
	asked := map[string]bool{}
	for _, c := range in.calls {
		if !c.setsLease() || c.ownLease() > 0 {
			continue
		}
		for _, position := range []int{c.begin, c.end} {
			for _, field := range in.originOf(position).leases {
				length := in.length(field)
				switch {
				case length == 0:
				case field.key == in.leaseField:
					in.Events[position].Lease = length
				case in.leaseField == "" && length != in.Lease && !asked[field.key]:
					asked[field.key] = true
					in.ask(fmt.Sprintf("%s: %.60q may be a lease of %v", in.where(position), field.key, length),
						`record it as "own_lease" in the unit of the times if it is, or else pass --value ignore`, true,
						func(r *Reading) { r.leaseField = field.key })
				}
			}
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
