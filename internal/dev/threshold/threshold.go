// Package threshold fails a test whose measured score is too low.
package threshold

import "testing"

// AtLeast fails the test if good is less than a percentage of all, or if nothing was counted.
func AtLeast(t testing.TB, percent, good, all int, what string) {
	t.Helper()
	if all == 0 || 100*good < percent*all {
		t.Errorf("%d of %d %s, want at least %d %%", good, all, what, percent)
	}
}
