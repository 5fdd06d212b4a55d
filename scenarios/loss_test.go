package scenarios

import (
	"fmt"
	"testing"

	"github.com/picklock-dev/picklock/impl"
)

func TestVariedLoss(t *testing.T) {
	s, err := Parse("s.yaml", []byte("name: s\nclients: 2\nprogram: {others: [lock, unlock]}\nheal: 1s\nuntil: 9s\n"+
		"faults: |\n  drop 3% of c1-redis\n  drop 1%\n"))
	if err != nil {
		t.Fatal(err)
	}
	builtIn, users := impl.Entry{Name: "lock"}, impl.Entry{Name: "lock", Library: true}
	const link = "[drop 3% of c1-redis at start"
	for _, c := range []struct {
		scenario    *Scenario
		lock        impl.Entry
		value, want string // the faults, the heal and the option
	}{
		{s, builtIn, "0.5%", link + " drop 0.5% at start] 1s "},
		{s, users, "0%", link + "] 1s "},
		{s, users, "0.5", link + " drop 1% at start] 1s 0.5"},
		{s.WithOptions("lock", map[string]string{"loss": "1%"}), users, "5%", link + " drop 1% at start] 1s 5%"},
		{s, builtIn, "0.5", "error"},
		{s, users, "100.1%", "error"},
	} {
		got := "error"
		varied, err := c.scenario.VaryFor(c.lock, Variation{VaryLoss, c.value})
		if err == nil {
			e, _ := varied.Expects("lock")
			got = fmt.Sprintf("%v %v %s", varied.Faults, varied.Heal, e.Knobs["loss"])
		}
		if got != c.want {
			t.Errorf("loss=%s gives %q (%v), want %q", c.value, got, err, c.want)
		}
	}
}

func TestLossesAreSorted(t *testing.T) {
	all, err := ParseVariations("loss=10%,0.5%,0,2 %")
	if got := fmt.Sprint(all); err != nil || got != "[loss=0% loss=0.5% loss=2 % loss=10%]" {
		t.Errorf("%s, %v", got, err)
	}
	if _, err := ParseVariations("loss=1,5%"); err == nil {
		t.Error("a bare number is accepted among percentages")
	}
}
