package locktest_test

import "testing"

func TestFixedLeaseDoesNotHideLeftovers(t *testing.T) {
	newModule(t).expect(map[string]string{
		"CleansNothing":       `stuck/leaked/.*liveness violated` + replays,
		"CleansNothingUnseen": `cleanup was not checked.*--- FAIL`,
	})
}
