// Package theme has the style sheet that the index and the pages of sweeps and comparisons share, and the digest
// for the security policies of pages.
package theme

import _ "embed"

// CSS is the style sheet.
//
//go:embed theme.css
var CSS string
