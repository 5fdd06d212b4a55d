package scenarios

import (
	"testing"
	"time"
)

func TestOptionsAreNoExpectation(t *testing.T) {
	s, err := Parse("x.yaml", []byte("{name: x, clients: 1, until: 3 leases, program: {c1: [lock, unlock]}}"))
	if err != nil {
		t.Fatal(err)
	}
	s, err = s.WithOptions("some/lock", map[string]string{"retry": "1ms"}).Vary("some/lock", Variation{VaryLease, "7s"})
	if err != nil {
		t.Fatal(err)
	}
	if e, stated := s.Expects("some/lock"); stated || e.Knobs["retry"] != "1ms" || s.Until != 21*time.Second {
		t.Errorf("the scenario is\n%s", s.YAML())
	}
}

func TestFractionsKeepTheirPlaces(t *testing.T) {
	values, err := ParseVariations("factor=2,1.5,1")
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []int64{1e9, 1.5e9, 2e9} {
		if got := Places(values)(values[i]); got != want {
			t.Errorf("%s lies at %d, want %d", values[i], got, want)
		}
	}
}
