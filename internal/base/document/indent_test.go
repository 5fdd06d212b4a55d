package document

import (
	"strings"
	"testing"
)

func TestIndentingWithTabsIsExplained(t *testing.T) {
	var into map[string]any
	err := Decode([]byte("defects:\n\t- name: a\n"), &into, "a baseline")
	if err == nil || !strings.HasPrefix(err.Error(), "2:1:") || !strings.Contains(err.Error(), "indent with spaces") {
		t.Errorf("got %v, want the tab's position and a remedy", err)
	}
}
