package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"strings"
)

// luaOperators rewrite one line of a script. The examples have one statement on each line.
var luaOperators = []struct {
	pattern *regexp.Regexp
	changed string
}{
	{regexp.MustCompile(`^((?:else)?if) .* then$`), "$1 true then"},
	{regexp.MustCompile(`^((?:else)?if) .* then$`), "$1 false then"},
	{regexp.MustCompile(` and `), " or "},
	{regexp.MustCompile(` or `), " and "},
	{regexp.MustCompile(` \+ `), " - "},
	{regexp.MustCompile(` - `), " + "},
	{regexp.MustCompile(`^redis\.call\(.*\)$`), ""},
	{regexp.MustCompile(`^return (0|redis\.call\(.*\))$`), "return 1"},
	{regexp.MustCompile(`^return 1$`), "return 0"},
	{regexp.MustCompile(`, 'NX'`), ""},
	{regexp.MustCompile(`, 'PX', ARGV\[\d\]`), ""},
	{regexp.MustCompile(`'PX'`), "'EX'"},
	{regexp.MustCompile(`'P(EXPIRE|TTL)'`), "'$1'"},
}

// mutateLua applies the Lua operators to a raw string literal.
func (s *source) mutateLua(literal ast.Expr) {
	script, offset := strings.Trim(s.textOf(literal), "`"), 0
	for whole := range strings.Lines(script) {
		line := strings.TrimSpace(whole)
		for _, operator := range luaOperators {
			for _, match := range operator.pattern.FindAllStringSubmatchIndex(line, -1) {
				changed := line[:match[0]] + string(operator.pattern.ExpandString(nil, operator.changed, line, match)) +
					line[match[1]:]
				id := s.add("lua", literal.Pos()+token.Pos(1+offset), line, changed)
				mutated := script[:offset] + strings.Replace(script[offset:], line, changed, 1)
				s.wrap(literal, fmt.Sprintf("mutantValue(%q, %q, ", id, mutated), ")")
			}
		}
		offset += len(whole)
	}
}
