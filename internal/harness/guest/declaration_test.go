package guest

import (
	"slices"
	"testing"
)

func TestStrictOption(t *testing.T) {
	both := []string{"busy-waiting", "self-blocking"}
	for _, test := range []struct {
		value    string
		declared bool // false for an attribute of a Python class
		want     []string
	}{
		{"busy-waiting,self-blocking", true, both},
		{"['busy-waiting', 'self-blocking']", false, both},
		{"'all'", false, []string{"all"}},
		{"True", false, nil},
	} {
		var d declaration
		if err := d.set("strict", test.value, test.declared); err != nil || !slices.Equal(d.Strict, test.want) {
			t.Errorf("%s: got %q, %v; want %q", test.value, d.Strict, err, test.want)
		}
	}
}
