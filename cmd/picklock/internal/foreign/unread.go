package foreign

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// These match what other recorders call a lease and a renewal, in lower case and without separators.
var (
	leaseKey    = regexp.MustCompile(`^(own)?(ttl|lease|expir[a-z]*)(time|duration|[num]?s|secs?|seconds|millis)?$`)
	renewalWord = regexp.MustCompile(strings.Join(renewals, "|") + `|extend|touch|^ping|expire`)
)

// unreadLease is an ignored field that may be the lease of its call. Its unit is unknown.
type unreadLease struct {
	line      int
	key, text string
}

func (e *entry) noteLease(key string, v *value) {
	if v.isScalar() && leaseKey.MatchString(separators.Replace(strings.ToLower(key))) {
		e.leases = append(e.leases, unreadLease{e.line, key, v.text})
	}
}

// differsFrom reports whether the field is a length of time that is not the given lease in any unit.
func (u unreadLease) differsFrom(lease time.Duration) bool {
	if length, err := time.ParseDuration(u.text); err == nil {
		return length != lease && length > 0
	}
	n, err := strconv.ParseFloat(u.text, 64)
	fits := func(unit time.Duration) bool { return math.Round(n*float64(unit)) == float64(lease) }
	return err == nil && n > 0 &&
		!slices.ContainsFunc([]time.Duration{time.Nanosecond, time.Microsecond, time.Millisecond, time.Second}, fits)
}

// askAboutUnreadLeases finds ignored fields and operations that may change when a hold expires. A pass then counts only
// if it needs no expiry.
func (in *interpretation) askAboutUnreadLeases() {
	neverExpire := func(r *Reading) { r.noExpiry = true }
	i := slices.IndexFunc(in.unreadLeases, func(u unreadLease) bool { return u.differsFrom(in.Lease) })
	if i >= 0 && in.Lease > 0 && !in.IgnoreValues {
		const advice = `record it as the field "own_lease", or else pass --value ignore`
		doubt := fmt.Sprintf("line %d: %.60q may be another lease than --lease", in.unreadLeases[i].line,
			in.unreadLeases[i].key)
		in.ask(doubt, advice, true, neverExpire)
		in.ask(doubt, advice, false, func(r *Reading) { r.unreadable = true })
	}
	for _, ignored := range in.Ignored {
		if in.Renewal == "" && renewalWord.MatchString(separators.Replace(strings.ToLower(ignored.Operation))) {
			in.ask(fmt.Sprintf("line %d: the unknown operation %.60q may extend a lease", ignored.Line, ignored.Operation),
				`rename it to "renew", or else pass --renewal own`, true, neverExpire)
			return
		}
	}
}
