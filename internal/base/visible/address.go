package visible

import (
	"regexp"
	"strconv"
	"strings"
)

// nextURL matches the start of a URL in an argument: at its beginning, after a flag's name, or in a list.
var nextURL = regexp.MustCompile(`(?i)(?:^|^--?[a-z-]+=|,\s*)[a-z][a-z0-9+.-]*://`)

// WithoutCredentials replaces with *** the user, password or token of each address among the arguments, wherever the
// text repeats it. An address is a URL or user:password@host. It need not be valid, since errors quote those that are
// not.
func WithoutCredentials(text string, arguments ...string) string {
	for _, argument := range arguments {
		for i, part := range nextURL.Split(argument, -1) {
			if i == 0 && strings.HasPrefix(part, "-") {
				_, part, _ = strings.Cut(part, "=")
			}
			credentials := part[:strings.LastIndexByte(part, '@')+1]
			if credentials == "" || i == 0 && !strings.Contains(credentials, ":") {
				continue
			}
			quoted := strconv.Quote(credentials)
			text = strings.NewReplacer(credentials, "***@", quoted[1:len(quoted)-1], "***@").Replace(text)
		}
	}
	return text
}
