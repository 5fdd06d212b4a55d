package main

import (
	"fmt"
	"regexp"
	"strings"
)

// version is that of the Go module, as npm and pip spell it.
type version struct{ npm, pip string }

// goVersion matches a release, a release candidate, or a pseudo-version after either.
var goVersion = regexp.MustCompile(
	`^v(\d+\.\d+\.\d+)(?:-rc\.?(\d+))?(?:(?:-|[-.]0\.)(\d{14})-([0-9a-f]{12}))?(\+dirty)?$`)

func parseVersion(text string) (version, error) {
	m := goVersion.FindStringSubmatch(text)
	if m == nil {
		return version{}, fmt.Errorf("the binary has the version %q: build in a git clone, with tags such as v1.2.3 or "+
			"v1.2.3-rc.1", text)
	}
	pip, local := m[1], ""
	if m[2] != "" {
		pip += "rc" + m[2]
	}
	if m[2] != "" && m[3] != "" {
		pip += ".post0" // pip would sort rc1.dev before rc1
	}
	if m[3] != "" {
		pip, local = pip+".dev"+m[3], ".g"+m[4]
	}
	if m[5] != "" {
		local += ".dirty"
	}
	return version{npm: text[1:], pip: pip + strings.Replace(local, ".", "+", 1)}, nil
}
