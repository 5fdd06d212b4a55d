// Package long assigns tests to tiers. PICKLOCK_TIER selects one, and each tier includes those before it:
//
//	quick      tests without a mark; the default
//	change     tests that call [ForChange]; the default with -bench or -rewrite
//	release    tests that call [ForRelease], and more seeds where a test asks [IsRelease]
//
// Without the variable, the tests that -run names run whatever their tier.
package long
