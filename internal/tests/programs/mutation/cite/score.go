package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/picklock-dev/picklock/reports/story"
)

// score is how well one counterexample points at its mutant.
type score struct {
	mutant

	cited    bool // a line of the changed function is anywhere in the text
	blamed   bool // the line that CI annotates is one
	caused   bool
	complete bool
	steps    int
}

type scores struct {
	all     []score
	skipped int
}

// position matches "lock.go:45", and " :45" for another line of the file before.
var position = regexp.MustCompile(`(\w+\.go| ):(\d+)`)

func (t *scores) add(m mutant, f *failure, s story.Story) error {
	lines, err := changedLines(m)
	if err != nil {
		return err
	}
	one := score{
		mutant: m, steps: len(s.Steps), caused: s.Conclusion != "", complete: f.Complete,
		blamed: filepath.Base(s.Source.File) == m.File && lines[s.Source.Line],
	}
	file := ""
	for _, match := range position.FindAllStringSubmatch(s.String(), -1) {
		if match[1] != " " {
			file = match[1]
		}
		line, _ := strconv.Atoi(match[2])
		one.cited = one.cited || file == m.File && lines[line]
	}
	t.all = append(t.all, one)
	fmt.Printf("%s %s %s: cited %v, %d steps, %d omitted, %d runs\n", m.ID, m.Form, m.Function, one.cited, one.steps,
		s.Omitted, f.Runs)
	return nil
}

// changedLines are the lines of the changed Go function, or of the functions that use the changed Lua script.
func changedLines(m mutant) (map[int]bool, error) {
	files := token.NewFileSet()
	syntax, err := parser.ParseFile(files, filepath.Join(generated, m.File), nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	lines := map[int]bool{}
	for _, declaration := range syntax.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok && isChanged(f, m) {
			for line := files.Position(f.Pos()).Line; line <= files.Position(f.End()).Line; line++ {
				lines[line] = true
			}
		}
	}
	return lines, nil
}

func isChanged(f *ast.FuncDecl, m mutant) bool {
	if m.Language == "go" {
		return f.Name.Name == m.Function
	}
	members := map[*ast.Ident]bool{} // a method may have the name of its script
	for n := range ast.Preorder(f.Body) {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			members[selector.Sel] = true
		} else if name, ok := n.(*ast.Ident); ok && name.Name == m.Function && !members[name] {
			return true
		}
	}
	return false
}

func (t *scores) print() error {
	if len(t.all) == 0 {
		return errors.New("no mutant of the input has a counterexample")
	}
	count := func(is func(score) bool) (n int) {
		for _, s := range t.all {
			if is(s) {
				n++
			}
		}
		return n
	}
	slices.SortFunc(t.all, func(a, b score) int { return a.steps - b.steps })
	fmt.Printf("%d counterexamples (%d kills have none), %d shrunk completely, median %d steps, %d name a cause\n",
		len(t.all), t.skipped, count(func(s score) bool { return s.complete }), t.all[len(t.all)/2].steps,
		count(func(s score) bool { return s.caused }))
	fmt.Printf("%d cite the changed function (held out: %d of %d), %d annotate it\n",
		count(func(s score) bool { return s.cited }), count(func(s score) bool { return s.cited && s.HeldOut }),
		count(func(s score) bool { return s.HeldOut }), count(func(s score) bool { return s.blamed }))
	return nil
}
