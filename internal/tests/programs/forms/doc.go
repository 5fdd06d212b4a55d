// Package forms has correct locks of many forms. Each can be made without one of its safeguards, to see what that
// safeguard is for: README.md lists public reports of bugs that came of its absence, and what picklock finds.
package forms
