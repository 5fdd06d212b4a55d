// Package repair says how to fix each defect and warning, and which defects one change fixes together.
package repair

import (
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/explain/cause"
)

// Repair is one change to a program. Names share one only if that change removes them all.
type Repair struct {
	// names has the defects, with spaces between them. "*" stands for any part of a name.
	names string
	// fix says what to change. Options stand in braces, as Go spells them.
	fix string
	// Why is the reason for which the program fails without the change.
	Why string
}

var table = slices.Concat(acquireRepairs, releaseRepairs, leaseRepairs, dataRepairs, waitRepairs, loopRepairs,
	callRepairs, warningRepairs, generalRepairs)

// Of finds the repair of a defect or a warning; nil if there is no such name.
func Of(name string) *Repair {
	if i := slices.IndexFunc(table, func(r Repair) bool { return cause.Matches(r.names, name) }); i >= 0 {
		return &table[i]
	}
	return nil
}

var (
	option    = regexp.MustCompile(`\{\w+\}`)
	wordStart = regexp.MustCompile(`\B[A-Z]`)
)

// Fix says what to change for a name, with options spelled for "python", "node", "java" or else Go.
func Fix(name, language string) string {
	r := Of(name)
	if r == nil {
		return ""
	}
	return option.ReplaceAllStringFunc(r.fix, func(word string) string {
		switch word = strings.Trim(word, "{}"); language {
		case "python":
			word = strings.ToLower(wordStart.ReplaceAllString(word, "_$0"))
		case "node", "java":
			word = strings.ToLower(word[:1]) + word[1:]
		}
		return "`" + word + "`"
	})
}

// LanguageOf is the first part of a lock's name, which is the language of one that is not written in Go.
func LanguageOf(lock string) string {
	language, _, _ := strings.Cut(lock, "/")
	return language
}
