// Package theme has the style sheet that the index and the pages of sweeps and comparisons share.
package theme

import _ "embed"

// CSS is the style sheet.
//
//go:embed theme.css
var CSS string
