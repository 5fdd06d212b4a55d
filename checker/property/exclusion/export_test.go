package exclusion

import (
	"slices"
	"testing"
)

// RemoveExemption takes a row out of the table until the test ends.
func RemoveExemption(t *testing.T, row int) {
	all := exemptions
	t.Cleanup(func() { exemptions = all })
	exemptions = slices.Delete(slices.Clone(all), row, row+1)
}
