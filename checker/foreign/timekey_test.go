package foreign

import (
	"fmt"
	"strings"
	"testing"
)

func TestNearMissOfTimeIsRefused(t *testing.T) {
	read := func(key, more string) error {
		line := fmt.Sprintf(`{"process": 0, "type": "invoke", "f": "lock", %q: 5%s}`, key, more)
		_, err := Read(strings.NewReader(line), Auto)
		return err
	}
	for _, key := range []string{"timestamp", "Time", "time ", "tiem", "tme", "ts", "time_ms", "created_at"} {
		if err := read(key, ""); err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%q in place of time gives %v", key, err)
		}
		if err := read(key, `, "time": 5`); err != nil {
			t.Errorf("%q beside time gives %v", key, err)
		}
	}
	for _, key := range []string{"timeout", "attempts", "thread", "item"} {
		if err := read(key, ""); err != nil {
			t.Errorf("%q gives %v", key, err)
		}
	}
}
