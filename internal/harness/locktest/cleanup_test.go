package locktest_test

import "testing"

func TestFixedLeaseDoesNotHideLeftovers(t *testing.T) {
	newModule(t).expect(map[string]string{
		"CleansNothing":       `lost.wakeup violated` + replays,
		"CleansNothingUnseen": `cleanup was not checked.*--- FAIL`,
	})
}
