package starter

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// blank is an argument list to fill in. The pattern's last group has the parameters.
func (f function) blank(pattern string) (arguments string, found bool) {
	match := regexp.MustCompile(pattern).FindStringSubmatch(f.source)
	if match == nil {
		return "", false
	}
	parameters := strings.Join(strings.Fields(strings.ReplaceAll(match[len(match)-1], "*/", "")), " ")
	if parameters == "" {
		return "", true
	}
	return "/* FILL IN: " + parameters + " */", true
}

// parameterList allows one level of parentheses inside, as in an annotation or the type of a callback.
const parameterList = `\s*\(((?:[^()]|\([^()]*\))*)\)`

func (f function) matches(pattern string) bool {
	return regexp.MustCompile(pattern).MatchString(f.source)
}

func (f function) mentions(name string) bool {
	return name == "" || f.matches(`(^|\W)`+regexp.QuoteMeta(name)+`\b`)
}

// receiver is the class itself for a static method, and else a new object.
func (f function) receiver(class, constructor string) string {
	if static := f.matches(`\bstatic\s[^(){};=]*\b` + regexp.QuoteMeta(f.name) + `\s*\(`); static {
		return class
	}
	arguments, _ := f.blank(constructor + parameterList)
	return "new " + class + "(" + arguments + ")"
}

func nodeOutline(f function) (starter, error) {
	if !f.mentions(f.name) || !f.mentions(f.class) {
		return starter{}, f.undefined()
	}
	arguments, found := f.blank(`\b` + regexp.QuoteMeta(f.name) + `(?:\s*[=:]\s*(?:async)?\s*(?:function)?)?` +
		parameterList + `\s*(?:[:{]|=>)`)
	if !found {
		arguments = "/* FILL IN: its arguments */"
	}
	top := cmp.Or(f.class, f.name)
	callee, declared := "app."+top, `\s*(?:async\s+)?(?:function\s+|class\s+)?`+regexp.QuoteMeta(top)+`\b`
	if f.matches(`export\s+default` + declared) {
		callee = "app.default"
	} else if f.matches(`module\.exports\s*=` + declared) {
		callee = "app"
	}
	if f.class != "" {
		callee = f.receiver(callee, `\bconstructor`) + "." + f.name
	}
	load := "await import"
	if isCommonJS := f.matches(`\bmodule\.exports\b|\bexports\.\w+\s*=`); isCommonJS {
		load = "require"
	}
	here, _ := os.Getwd()
	relative, _ := filepath.Rel(here, f.file) // empty unless the file's path is absolute
	path, _ := json.Marshal("./" + filepath.ToSlash(filepath.Clean(cmp.Or(relative, f.file))))
	s := firstFree(nodeStarterOf("job"), nodeStarterOf("job-"+f.name))
	s.lock.template, s.next = "function.js.txt", s.next[1:]
	s.lock.renames = []string{"$LOAD", load + "(" + string(path) + ")", "$CALL", callee + "(" + arguments + ")"}
	return s, nil
}

var javaPackage = regexp.MustCompile(`(?m)^\s*package\s+([\w.]+)\s*;`)

func javaOutline(f function) (starter, error) {
	arguments, found := f.blank(`\s` + regexp.QuoteMeta(f.name) + parameterList + `\s*(?:\{|throws\b)`)
	if !found || !f.mentions(f.class) {
		return starter{}, f.undefined()
	}
	class := strings.TrimSuffix(filepath.Base(f.file), ".java")
	constructor := `\bpublic\s+` + regexp.QuoteMeta(cmp.Or(f.class, class))
	if f.class != "" && f.class != class {
		class += "." + f.class
	}
	if in := javaPackage.FindStringSubmatch(f.source); in != nil {
		class = in[1] + "." + class
	}
	s := firstFree(javaStarterOf("Job"), javaStarterOf(capitalized(f.name)+"Job"))
	s.lock.template, s.lock.renames = "Function.java.txt", []string{
		"$CLASS", strings.TrimSuffix(s.lock.path, ".java"),
		"$CALL", f.receiver(class, constructor) + "." + f.name + "(" + arguments + ")",
	}
	return s, nil
}

func capitalized(name string) string {
	letters := []rune(name)
	return strings.ToUpper(string(letters[0])) + string(letters[1:])
}
