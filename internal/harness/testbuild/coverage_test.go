package testbuild

import (
	"slices"
	"testing"
)

func TestTheStandardLibraryIsNotCovered(t *testing.T) {
	own := []string{"github.com/picklock-dev/picklock/internal/harness/testbuild"}
	if got := listCovered(t.Context(), ".", nil, []string{"."}); !slices.Equal(got, own) {
		t.Errorf("got %q, want %q", got, own)
	}
	if got := listCovered(t.Context(), ".", nil, []string{".", "runtime"}); got != nil {
		t.Errorf("with a standard package, got %q", got)
	}
}

func TestPatternsMoveToThePackagesDirectory(t *testing.T) {
	for pattern, want := range map[string]string{
		"./...": "./../../...", "./app/locks/...": "./../../app/locks/...", ".": "./../..",
		"example.com/app/...": "example.com/app/...",
	} {
		if got := movePattern(pattern, "/module", "/module/app/locks"); got != want {
			t.Errorf("%s: got %s, want %s", pattern, got, want)
		}
	}
}

func TestWhichDirectoriesAreInATree(t *testing.T) {
	for directory, want := range map[string]bool{
		"/module": true, "/module/.cache": true, "/module/vendor": true, "/module/vendor/lock": false, "/modules": false,
		"": false,
	} {
		if got := isInTree(directory, "/module"); got != want {
			t.Errorf("%s: got %t, want %t", directory, got, want)
		}
	}
}
