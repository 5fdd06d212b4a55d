package theme

import (
	"crypto/sha256"
	"encoding/base64"
)

// Digest names an inline script or style in a content security policy.
func Digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
