package long

// The former names of the marks.
var (
	Slow  = ForChange
	Only  = ForChange
	Tests = IsRelease
	All   = func() bool { return !IsQuick() }
)
