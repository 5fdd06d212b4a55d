package long

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"testing"
)

const quick, change, release = "quick", "change", "release"

// named is the tier of go test -run: the named tests run whatever their marks, but without the seeds of a release.
const named = "named"

// ForChange leaves a test out of the quick tier. Use it from about half a CPU second.
func ForChange(t testing.TB) {
	t.Helper()
	if IsQuick() {
		t.Skip("PICKLOCK_TIER=change runs this test")
	}
}

// ForRelease leaves a test to the release tier.
func ForRelease(t testing.TB) {
	t.Helper()
	if !RunsReleaseTests() {
		t.Skip("PICKLOCK_TIER=release runs this test")
	}
}

// IsQuick reports whether the quick tier is selected.
func IsQuick() bool { return selectedTier() == quick }

// IsRelease reports whether the release tier is selected, in which tests take more seeds.
func IsRelease() bool { return selectedTier() == release }

// RunsReleaseTests reports whether [ForRelease] lets a test run.
func RunsReleaseTests() bool { return IsRelease() || selectedTier() == named }

// SkipUnderRace skips a costly test in which the race detector would see nothing new, because the test only repeats
// simulations or does its work in other programs.
func SkipUnderRace(t testing.TB) {
	t.Helper()
	build, ok := debug.ReadBuildInfo()
	if ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("it runs only without the race detector")
	}
}

// selectedTier reads the environment at each call, because the cache of go test ignores reads before the first test.
func selectedTier() string {
	tier, err := parseTier(os.Getenv("PICKLOCK_TIER"), flagGiven)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	return tier
}

func parseTier(tier string, given func(flag string) bool) (string, error) {
	switch {
	case tier == quick || tier == change || tier == release:
		return tier, nil
	case tier != "":
		return "", fmt.Errorf("PICKLOCK_TIER=%q: want quick, change or release", tier)
	case given("test.run"):
		return named, nil
	case given("test.bench") || given("rewrite"):
		return change, nil
	default:
		return quick, nil
	}
}

func flagGiven(name string) bool {
	f := flag.Lookup(name)
	return f != nil && f.Value.String() != f.DefValue
}
