package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

func TestKindSteps(t *testing.T) {
	for _, text := range []string{
		"read try", "extend", "try on a", "read lock for 1s until answered on b a", "query", "query on a b",
		"downgrade for 1s", "lock for 1s with lease 250ms with 2 permits on a", "try with 1 permit",
		"gather 1..48 keys for 1s..2s",
	} {
		if step, err := ParseStep(text); err != nil || step.String() != text {
			t.Errorf("%q is read as %q: %v", text, step, err)
		}
	}
	for program, want := range map[string]string{
		"read unlock":                            `want "read lock"`,
		"lock on, unlock":                        "want different keys",
		"lock on a a, unlock":                    "want different keys",
		"lock on a for 1s, unlock":               "keys at its end",
		"lock on a, unlock, lock, unlock":        "so all must",
		"lock on a b, lock on a, unlock, unlock": "the same keys as step 1, or none",
		"lock, downgrade, lock, unlock, unlock":  "upgrades",
		"lock, lock, downgrade, unlock, unlock":  "outermost lock of a writer",
		"lock, downgrade, downgrade, unlock":     "outermost lock of a writer",
		"downgrade":                              "outermost lock of a writer",
		"lock with lease 1h, unlock":             "at most the scenario's lease",
		"lock with 0 permits, unlock":            "want 1 to 64",
		"gather 1..49 keys for 1s":               "want a range of 0 to 48",
		"gather 1..4 keys":                       "how long to hold them",
		"gather 1..4 keys for 1s":                "c1 names keys, so all must",
		"read lock, lock, unlock, unlock":        "upgrades",
		"lock on a, unlock":                      "c1 names keys, so all must",
	} {
		_, err := Parse("x.yaml", []byte("{name: x, clients: 2, program: {c2: [lock, unlock], c1: ["+program+"]}}"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", program, err, want)
		}
	}
}

func TestStepsNeedTheirDeclarations(t *testing.T) {
	for program, want := range map[string]string{
		"query": "Queries", "lock, downgrade, unlock": "Downgrades", "lock, read lock, unlock, unlock": "Downgrades",
		"lock with lease 1s, unlock": "LeasePerCall", "lock with 2 permits, unlock": "PermitsPerCall",
		"lock on a, unlock, lock on b, unlock": "KeyPerCall", "gather 1..2 keys for 1s": "KeyPerCall",
		"lock, unlock, read lock, unlock": "",
	} {
		s, err := Parse("x.yaml", []byte("{name: x, clients: 1, program: {c1: ["+program+"]}}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Lacks(impl.Guarantees{ReadWrite: true, Keys: 1}); got != want {
			t.Errorf("%s: lacks %q, want %q", program, got, want)
		}
	}
}

// TestSuiteOfKinds checks that workers can read each fitted scenario, and that the lock can run it.
func TestSuiteOfKinds(t *testing.T) {
	long.ForChange(t)
	long.SkipUnderRace(t)
	for want, g := range map[string]impl.Guarantees{
		"swarm-read": {ReadWrite: true, Reentrant: true, Extends: true, Keys: 3}, "keys-threads": {Keys: 1},
		"queries-keys":     {Queries: true, ReadWrite: true, Downgrades: true, LeasePerCall: true, KeyPerCall: true, Keys: 2},
		"permits-per-call": {Permits: 3, PermitsPerCall: true, Queries: true, LeasePerCall: true},
		"permits-all":      {Permits: 5, SharedHandle: true, Renewed: true},
	} {
		found := false
		for _, s := range Suite(impl.Entry{Backend: RedisMachine, Library: true, Guarantees: g}, 1, time.Second) {
			found = found || s.Name == want
			if read, err := Parse(s.Name, s.Text); err != nil {
				t.Error(err)
			} else if read.Lacks(g) != "" || len(read.Programs) <= g.Permits && s.Cases == "" {
				t.Errorf("%s has %d threads and needs %q", s.Name, len(read.Programs), read.Lacks(g))
			}
		}
		if !found {
			t.Errorf("the suite of %+v has no %s", g, want)
		}
	}
}

// A semaphore gets more contenders where nothing else goes on, and elsewhere clients that occupy its further permits.
func TestSemaphoreSuiteFillsThePermits(t *testing.T) {
	lock := impl.Entry{Backend: RedisMachine, Library: true, Guarantees: impl.Guarantees{Permits: 3}}
	var contended []string
	for _, s := range Suite(lock, 1, time.Second) {
		if s.Needs == "" && s.Programs[Client(s.Clients)].String() == s.Programs[Client(s.Clients-2)].String() {
			contended = append(contended, s.Name)
		}
	}
	if !slices.Equal(contended, []string{"contention"}) {
		t.Errorf("more contenders in %v", contended)
	}
}

func TestVaryKinds(t *testing.T) {
	s, err := Parse("x.yaml", []byte("{name: x, clients: 4, program: {others: [lock, unlock]}}"))
	if err != nil {
		t.Fatal(err)
	}
	for v, want := range map[Variation]string{
		{VaryReaders, "75%"}: "c1, c2, c3: [read lock", {VaryPermits, "3"}: "permits: 3",
		{VaryReaders, "10%"}: "no whole number of 4", {VaryReaders, "2"}: "0% to 100%", {VaryPermits, "0"}: "1 to 64",
	} {
		varied, err := v.Apply(s)
		if err != nil &&
			!strings.Contains(err.Error(), want) || err == nil && !strings.Contains(string(varied.YAML()), want) {
			t.Errorf("%s: error %v, want %q", v, err, want)
		}
	}
}
