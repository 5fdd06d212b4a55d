package long

import "testing"

func TestParseTier(t *testing.T) {
	for _, test := range []struct {
		tier, all, long string
		flag            string
		want            string
	}{
		{want: quick},
		{flag: "rewrite", want: change},
		{flag: "test.run", want: named},
		{all: "1", want: change},
		{all: "1", long: "1", flag: "test.run", want: release},
		{tier: quick, long: "1", flag: "test.run", want: quick},
		{tier: "full"},
	} {
		variables := map[string]string{"PICKLOCK_TIER": test.tier, "PICKLOCK_ALL": test.all, "PICKLOCK_LONG": test.long}
		got, err := parseTier(func(name string) string { return variables[name] },
			func(flag string) bool { return flag == test.flag })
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
