package main

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	_ "github.com/picklock-dev/picklock/examples/textbook" // the generated test imports it, so go.mod must require it
)

// Mutant is one small change to a correct lock.
type Mutant struct {
	// ID is a hash of the change, and survives edits elsewhere in the file.
	ID       string `json:"id"`
	Form     string `json:"form"`
	File     string `json:"file"`
	Function string `json:"function"` // for Lua, the variable that holds the script
	Line     int    `json:"line"`
	Language string `json:"language"`
	Original string `json:"original"`
	Changed  string `json:"changed"` // "" = deleted
	// HeldOut marks the third, chosen by the hash, that is not used to tune the suite.
	HeldOut bool `json:"heldOut"`
}

// source is a file that gets all its mutants compiled in. Text is only inserted, and never a newline, so positions in
// counterexamples are those of the original.
type source struct {
	text    string
	file    *token.File
	syntax  *ast.File
	opening map[int]string // inserted before the node that begins at an offset
	closing map[int]string // inserted after the node that ends there

	form, function string // being mutated
	repeats        map[string]int
	mutants        []Mutant
}

func parseSource(name, text string) (*source, error) {
	files := token.NewFileSet()
	syntax, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	return &source{
		text: text, file: files.File(syntax.Pos()), syntax: syntax,
		opening: map[int]string{}, closing: map[int]string{}, repeats: map[string]int{},
	}, nil
}

func (s *source) textOf(n ast.Node) string {
	return s.text[s.file.Offset(n.Pos()):s.file.Offset(n.End())]
}

// add records a mutant and returns its ID.
func (s *source) add(language string, at token.Pos, original, changed string) string {
	original, _, _ = strings.Cut(original, "\n")
	key := strings.Join([]string{s.file.Name(), s.function, original, changed}, "\n")
	s.repeats[key]++
	sum := sha256.Sum256(fmt.Append(nil, key, s.repeats[key]))
	m := Mutant{
		ID: fmt.Sprintf("%x", sum[:4]), Form: s.form, File: s.file.Name(), Function: s.function, Line: s.file.Line(at),
		Language: language, Original: original, Changed: changed, HeldOut: sum[4]%3 == 0,
	}
	s.mutants = append(s.mutants, m)
	return m.ID
}

// wrap inserts text around a node. Outer nodes must be wrapped first.
func (s *source) wrap(n ast.Node, opening, closing string) {
	s.opening[s.file.Offset(n.Pos())] += opening
	s.closing[s.file.Offset(n.End())] = closing + s.closing[s.file.Offset(n.End())]
}

func (s *source) schema() []byte {
	var out []byte
	for i := range len(s.text) {
		out = append(append(out, s.closing[i]+s.opening[i]...), s.text[i])
	}
	return out
}

// mutate adds the mutants of a subject.
func (s *source) mutate(of subject) {
	s.form = of.form
	enter := func(name string) bool {
		s.function = name
		return (of.only == "" || slices.Contains(strings.Fields(of.only), name)) &&
			!slices.Contains(strings.Fields(of.except), name)
	}
	ast.Inspect(s.syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if enter(n.Name.Name) {
				ast.Inspect(n.Body, s.mutateGo)
			}
			return false
		case *ast.ValueSpec:
			return enter(n.Names[0].Name)
		case *ast.CallExpr:
			if s.textOf(n.Fun) == "redis.NewScript" {
				s.mutateLua(n.Args[0])
			}
		}
		return true
	})
}

// generate writes the package in from, with all mutants, to a directory of the same module.
func generate(from, to string) ([]Mutant, error) {
	paths, _ := filepath.Glob(filepath.Join(from, "*.go"))
	if len(paths) == 0 {
		return nil, fmt.Errorf("%s has no Go files: run this in internal/tests/programs/mutation", from)
	}
	if err := os.MkdirAll(to, 0o755); err != nil {
		return nil, err
	}
	var mutants []Mutant
	for _, path := range slices.DeleteFunc(paths, func(p string) bool { return strings.HasSuffix(p, "_test.go") }) {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		s, err := parseSource(filepath.Base(path), string(text))
		if err != nil {
			return nil, err
		}
		for _, of := range subjects {
			if of.file == s.file.Name() {
				s.mutate(of)
			}
		}
		mutants = append(mutants, s.mutants...)
		if err := os.WriteFile(filepath.Join(to, s.file.Name()), s.schema(), 0o644); err != nil {
			return nil, err
		}
	}
	return mutants, os.WriteFile(filepath.Join(to, "mutant_test.go"), []byte(harness), 0o644)
}

// harness selects a mutant at run time.
const harness = `package forms

import (
	"os"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/tests/programs/defects"
	"github.com/picklock-dev/picklock/internal/tests/programs/mutation/less"
	"github.com/picklock-dev/picklock/examples/textbook"
)

var mutant = os.Getenv("MUTANT")

func mutantValue[T any](id string, changed, original T) T {
	if mutant == id {
		return changed
	}
	return original
}

// A session is older than its holds, so they do not last a lease from their acquire unless it is renewed.
var needed = map[string]string{"session": "Renews"}

// onlySignals are the locks that renew and have no Until.
var onlySignals = map[string]bool{"alarm": true, "zk-nested": true, "defects-renewing": true}

// tellsNothing reports whether a variant's hold can outlast a lease, while its holder has neither Until nor Lost.
func tellsNothing(name string, v less.Variant) bool {
	if v.Without == less.Everything {
		return v.Lock.Renews || v.Lock.ZooKeeper
	}
	return v.Without == "Lost" && onlySignals[name]
}

func TestMutant(t *testing.T) {
	test := func(name string, lock picklock.Lock) {
		if lock.Lease == 0 {
			lock.Lease, _ = time.ParseDuration(os.Getenv("LEASE"))
		}
		if os.Getenv("UNTIL") == "false" {
			lock = less.WithoutUntil(lock)
		}
		if os.Getenv("DECLARE_LESS") != "true" {
			t.Run(name, func(t *testing.T) { picklock.Test(t, lock) })
			return
		}
		for _, v := range less.Variants(lock, needed[name]) {
			if tellsNothing(name, v) && v.Lock.Known == nil {
				v.Lock.Known = []picklock.Defect{{Name: "overlap/outlived/no-deadline", Needs: "a fault", Reason: "it is true"}}
			}
			t.Run(name+"-without-"+v.Without, func(t *testing.T) { picklock.Test(t, v.Lock) })
		}
	}
	for _, form := range append(Forms, Kinds...) {
		test(form.Name, form.Without(""))
	}
	for _, subject := range defects.Subjects {
		test("defects-"+subject.Name, subject.With())
	}
	test("textbook", picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
		l := &textbook.Mutex{Redis: m.Redis(), Key: m.Key(), Lease: m.Lease()}
		return picklock.Mutex{Lock: l.Lock, Unlock: l.Unlock}, nil
	}})
}
`
