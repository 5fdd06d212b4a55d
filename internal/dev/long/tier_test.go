package long

import "testing"

func TestParseTier(t *testing.T) {
	for _, test := range []struct{ tier, flag, want string }{
		{want: quick},
		{flag: "rewrite", want: change},
		{flag: "test.run", want: named},
		{tier: quick, flag: "test.run", want: quick},
		{tier: "full"},
	} {
		got, err := parseTier(test.tier, func(flag string) bool { return flag == test.flag })
		if got != test.want || (err != nil) != (test.want == "") {
			t.Errorf("%+v: got %q, %v", test, got, err)
		}
	}
}

func TestTiersIncludeEarlierOnes(t *testing.T) {
	for i, tier := range []string{quick, change, release} {
		t.Setenv("PICKLOCK_TIER", tier)
		reached := 0
		t.Run(tier, func(t *testing.T) {
			ForChange(t)
			reached++
			ForRelease(t)
			reached++
		})
		if reached != i {
			t.Errorf("the tier %s passes %d marks, want %d", tier, reached, i)
		}
	}
}
