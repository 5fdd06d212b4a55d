package guest

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/near"
)

// The default leases are short, because the cost of a run grows with the number of polls in a lease.
const (
	redisLease     = time.Second
	zooKeeperLease = 4 * time.Second
)

const mostMilliseconds = float64(math.MaxInt64 / time.Millisecond)

// declaration is what a file says about one of its locks, jobs or leader loops.
type declaration struct {
	kind          kind
	name          string
	stated        []string // the keys of its options
	picklock.Lock          // also has the options that the kinds share

	job          picklock.Job
	leader       picklock.Leader
	hasInvariant bool
	isDraft      bool
	// invariantIsMember says that a member's name has declared it, and ignoredInvariant why such a member has not.
	invariantIsMember bool
	ignoredInvariant  string
	use               InvariantUse
}

// options are keyed in lower case without underscores, which fits the spelling of every language.
func (d *declaration) options() map[string]any {
	if d.kind != lockKind {
		return d.applicationOptions()
	}
	return map[string]any{
		"lease": &d.Lease, "zookeeper": &d.ZooKeeper, "renews": &d.Renews,
		"reentrant": &d.Reentrant, "fair": &d.Fair, "cleansup": &d.CleansUp, "replicated": &d.Replicated,
		"readwrite": &d.ReadWrite, "extendable": &d.Extends, "permits": &d.Permits, "keys": &d.Keys,
		"strict": &d.Strict, "recovery": &d.Recovery, "known": &d.Known, "queries": &d.Queries,
		"downgrades": &d.Downgrades, "leasepercall": &d.LeasePerCall, "permitspercall": &d.PermitsPerCall,
		"keypercall": &d.KeyPerCall, "sharedhandle": &d.SharedHandle,
	}
}

func optionKey(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

// set reads an option. Unless strict, an unknown name is an error only if it looks like a misspelled guarantee, which
// would otherwise go untested.
func (d *declaration) set(name, value string, strict bool) error {
	key, options := optionKey(name), d.options()
	options["cluster"], options["servers"], options["serverversion"] = &d.Cluster, &d.Servers, &d.ServerVersion
	options["confined"], options["writable"] = &d.Confined, (*paths)(&d.Writable)
	if d.kind == jobKind && key == "picklockdraft" {
		options[key] = &d.isDraft
	}
	maps.Copy(options, d.handlerOptions())
	d.stated = append(d.stated, key)
	truth, errTruth := strconv.ParseBool(value)
	number, errNumber := strconv.ParseFloat(value, 64)
	positive := errNumber == nil && number > 0 && number <= math.MaxInt32
	switch option := options[key].(type) {
	case *bool:
		if (key == "queries" || key == "cluster") && !strict && (errTruth != nil || errNumber == nil) {
			break // an attribute of the lock's own, such as a counter
		}
		if *option = truth; errTruth != nil {
			return fmt.Errorf("%s is %s: want true or false", name, value)
		}
	case *string:
		*option = strings.Trim(value, `'"`)
	case *int:
		if key == "servers" && d.kind != lockKind && !strict && errNumber != nil {
			break // a list of the application's own
		}
		if *option = int(number); !positive || number != math.Trunc(number) {
			return fmt.Errorf("%s is %s: want a positive integer", name, value)
		}
	case *time.Duration: // in milliseconds
		*option = time.Duration(math.Round(number)) * time.Millisecond
		isAperiodic := key == "every" && number == 0
		if errNumber != nil {
			return fmt.Errorf("%s is %s: want a number of seconds (Python) or milliseconds (Node)", name, value)
		} else if d.kind == lockKind && (!positive || *option == 0) {
			return fmt.Errorf("%s is out of range: want a number that stands for 1ms to 1h", name)
		} else if !isAperiodic && (!(number < mostMilliseconds) || *option <= 0) {
			return fmt.Errorf("%s is out of range: want a positive number of seconds (Python) or milliseconds (Node)", name)
		}
	case *[]string: // a string or a list; an attribute of another type is the lock's own
		if strict || strings.Contains(value, "'") {
			*option = strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune("[](){}', ", r) })
		}
	case *paths: // an attribute is the lock's own
		if strict {
			return option.set(name, value)
		}
	case *[]picklock.Call:
		return decodeCalls(value, option)
	case *[]picklock.Defect: // JSON; an attribute is the lock's own
		if strict {
			return decodeKnown(value, option)
		}
	default:
		return unknownOption(name, options, strict, errTruth == nil && errNumber != nil)
	}
	return nil
}

func unknownOption(name string, options map[string]any, strict, isTruth bool) error {
	if !strict { // no truth value is a misspelling of these: "confirmed" and "fence" are ordinary attributes
		for key := range strings.FieldsSeq("strict known confined writable cluster calls invariant fenced") {
			delete(options, key)
		}
	}
	known := slices.Sorted(maps.Keys(options))
	if meant := near.Meant(optionKey(name), known); meant != "" && (strict || isTruth) {
		return fmt.Errorf("unknown option %q; %s", name, meant)
	} else if strict {
		return fmt.Errorf("unknown option %q; known: %s", name, strings.Join(known, ", "))
	}
	return nil
}

func decodeKnown(value string, known *[]picklock.Defect) error {
	decoder := json.NewDecoder(strings.NewReader(value))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(known); err != nil {
		return fmt.Errorf("known: want a list of entries, each with a name, a whole number of seeds, a reason and "+
			"optionally the strings signatures and needs (%w)", err)
	}
	return nil
}

// takesRequests reports whether calls differ in their lease, permits or key.
func (d *declaration) takesRequests() bool { return d.LeasePerCall || d.PermitsPerCall || d.KeyPerCall }

func (d *declaration) withDefaults() picklock.Lock {
	lock := d.Lock
	if lock.Lease == 0 && lock.ZooKeeper {
		lock.Lease = zooKeeperLease
	} else if lock.Lease == 0 {
		lock.Lease = redisLease
	}
	return lock
}

// checkMethods compares a lock object with the options. A method without its option would never be tested.
func (d *declaration) checkMethods(has func(method string) bool) error {
	switch {
	case !has("lock") || !has("unlock"):
		return fmt.Errorf("%s needs the methods lock and unlock", d.name)
	case has("rlock") != d.ReadWrite || has("runlock") != d.ReadWrite:
		return fmt.Errorf("%s: the option readWrite and the methods rlock and runlock go together", d.name)
	case has("extend") != d.Extends:
		return fmt.Errorf("%s: the option extendable and the method extend go together", d.name)
	case d.Queries && !has("islocked") && !has("isheld"):
		return fmt.Errorf("%s: the option queries needs the method isLocked or isHeld (Python: is_locked, is_held)", d.name)
	}
	return nil
}

// checkProperties refuses a guarantee that is set on the lock object only. The suite is chosen before there is one.
func (d *declaration) checkProperties(members []string) error {
	for _, member := range members {
		name, isTrue := strings.CutSuffix(member, "=true")
		_, isGuarantee := d.options()[optionKey(name)].(*bool)
		if isTrue && isGuarantee && !slices.Contains(d.stated, optionKey(name)) {
			return fmt.Errorf("%s: %s is set on the %s object, where it has no effect: declare it as a class attribute "+
				"(Python) or in the export options (Node)", d.name, name, d.kind)
		}
	}
	return nil
}
