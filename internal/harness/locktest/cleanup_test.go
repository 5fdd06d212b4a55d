package locktest_test

import "testing"

func TestFixedLeaseDoesNotHideLeftovers(t *testing.T) {
	newModule(t).expect(map[string]string{
		"CleansNothing":       `stuck/leaked/.*The lock is stuck` + replays,
		"CleansNothingUnseen": `cleanup was not checked.*--- FAIL`,
	})
}
