package foreign_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/foreign"
)

func TestSupplyLease(t *testing.T) {
	const calls = `{:type :invoke, :f :acquire, :process 0, :time 5}
{:type :ok, :f :acquire, :process 0, :time 9}
{:type :info, :f :renew, :process 0, :time 12}
{:type :invoke, :f :acquire, :process 1, :time 20}
{:type :ok, :f :acquire, :process 1, :time 30, :deadline 77}
{:type :invoke, :f :release, :process 1, :time 31}
{:type :ok, :f :release, :process 1, :time 32}
`
	for _, test := range []struct {
		name, file string
		lease      time.Duration
		supplied   bool
		deadlines  []time.Duration
	}{
		{"none", calls, 0, false, []time.Duration{0, 0, 0, 0, 77, 0, 0}},
		{"some", calls, 100, true, []time.Duration{0, 105, 112, 0, 77, 0, 0}},
		{
			"longer than time lasts", calls, 1<<63 - 1, true,
			[]time.Duration{0, 1<<63 - 1, 1<<63 - 1, 0, 77, 0, 0},
		},
		{"on record", `{"schema":"picklock-history/1","lease":3,"lock":"job"}
{"index":0,"time":5,"process":1,"node":"c1","type":"invoke","f":"acquire","key":"job"}
`, 3, false, []time.Duration{0}},
	} {
		t.Run(test.name, func(t *testing.T) {
			r, err := foreign.Read(strings.NewReader(test.file), foreign.Auto)
			if err != nil {
				t.Fatal(err)
			}
			before := slices.Clone(r.Assumed)
			r, _, err = r.Interpret(foreign.Reading{Lease: test.lease})
			if err != nil {
				t.Fatal(err)
			}
			if got := r.Assumed.Has(foreign.DerivedDeadlines); got != test.supplied {
				t.Errorf("it supplies a lease: %t, want %t", got, test.supplied)
			}
			for i, want := range test.deadlines {
				if got := r.Events[i].Deadline; got != want {
					t.Errorf("event %d ends at %d, want %d", i, got, want)
				}
			}
			if !test.supplied {
				if !slices.Equal(before, r.Assumed) {
					t.Errorf("it assumes %v, and assumed %v before", r.Assumed, before)
				}
				return
			}
			if r.Header.Lease != test.lease {
				t.Errorf("the lease is %v, want %v", r.Header.Lease, test.lease)
			}
			if r.Assumed.Has(foreign.NoLease) {
				t.Errorf("it assumes %v", r.Assumed)
			}
			if err := r.Validate(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestSupplyLeaseJudged(t *testing.T) {
	for lease, want := range map[time.Duration]checker.Result{50: checker.Holds, 5000: checker.Violated} {
		r, err := foreign.Read(strings.NewReader(`{:type :invoke, :f :acquire, :process 0, :time 0}
{:type :ok, :f :acquire, :process 0, :time 9}
{:type :invoke, :f :acquire, :process 1, :time 100}
{:type :ok, :f :acquire, :process 1, :time 110}
`), foreign.Auto)
		if err != nil {
			t.Fatal(err)
		}
		r, _, err = r.Interpret(foreign.Reading{Lease: lease})
		if err != nil {
			t.Fatal(err)
		}
		v := checker.Check(&r.History, checker.Options{
			Properties: []checker.Property{checker.MutualExclusion}, Guarantees: checker.Guarantees{Leased: true},
		})[0]
		if v.Result != want {
			t.Errorf("with a lease of %d: %s (%s), want %s", lease, v.Result, v.Why, want)
		}
	}
}

// Clients 2 and 3 each wait for longer than the lease of 10, so that no claim of theirs is certain.
func TestOverlapAfterLongWaitsIsNoPass(t *testing.T) {
	const before = `0 invoke acquire 0, 0 ok acquire 1, 2 invoke acquire 1, 3 invoke acquire 1, 0 invoke release 2,
		0 ok release 3, 1 invoke acquire 3, 1 ok acquire 4, 1 invoke release 5, 1 ok release 6, 2 ok acquire 20, `
	for rest, want := range map[string]checker.Result{
		"3 ok acquire 22, 2 invoke release 24":                  checker.Unknown,
		"2 invoke release 21, 2 ok release 22, 3 ok acquire 22": checker.Holds,
		"3 ok acquire 30": checker.Holds,
	} {
		var file strings.Builder
		for event := range strings.SplitSeq(before+rest, ",") {
			w := strings.Fields(event)
			fmt.Fprintf(&file, "{:process %s, :type :%s, :f :%s, :time %s}\n", w[0], w[1], w[2], w[3])
		}
		r, err := foreign.Read(strings.NewReader(file.String()), foreign.Auto)
		if err != nil {
			t.Fatal(err)
		}
		r, _, err = r.Interpret(foreign.Reading{Lease: 10})
		if err != nil {
			t.Fatal(err)
		}
		if v := checker.Check(&r.History, checker.Options{})[0]; v.Result != want {
			t.Errorf("%s: got %v, want %s", rest, v, want)
		}
	}
}
