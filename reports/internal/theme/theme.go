// Package theme has the style sheet that the index and the page of a sweep share.
package theme

import _ "embed"

// CSS is the style sheet.
//
//go:embed theme.css
var CSS string
