package cause

import (
	"cmp"
	"strings"
)

// goroutineMark begins the signature of leaked goroutines.
const goroutineMark = "goroutine: "

// OfLeak is the defect of the goroutines that leak in some functions, which are "" if they are not known. Its signature
// is never Unattributed, since every entry covers that one.
func OfLeak(functions string) Defect {
	d := OfCrash(Leak)
	if functions != "" {
		d.About = "goroutines in " + functions + " never end"
	}
	d.Signature = goroutineMark + cmp.Or(functions, unknown)
	return d
}

// IsLeakSignature reports whether a text is the signature of leaked goroutines.
func IsLeakSignature(text string) bool { return strings.HasPrefix(text, goroutineMark) }
