package overlay

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"slices"
	"strings"
)

// change is what happens to one declaration of the standard library. A function makes way: it gets another name, see
// aside, and the file that is added to its package declares the old one anew.
type change struct {
	name string // of a function, a method as "Type.Method", or a struct
	was  string // its type, as in its source; "" = any
	// as is the name in the linker of a function that is pushed to another package: that name alone makes way.
	as string
	// field is what a struct gets in addition.
	field string
	// first is a statement that a function runs before its body. The function keeps its name and its line numbers.
	first string
}

// patch is one feature of the instrumented build. Both maps are by paths below src.
type patch struct {
	changes map[string][]change
	added   map[string]string
}

// changes are by files below src.
var changes = map[string][]change{
	"crypto/internal/sysrand/rand.go": {{name: "Read", was: "func(b []byte)"}},
	"math/rand/rand.go": {
		{name: "Seed", was: "func(seed int64)"},
		{name: "runtime_rand", was: "func() uint64"},
		{name: "runtimeSource.read", was: "func(p []byte, readVal *int64, readPos *int8) (n int, err error)"},
	},
	"math/rand/rng.go": {
		{name: "rngSource", field: "sharedAt uintptr"},
		{name: "rngSource.Seed", was: "func(seed int64)", first: "rng.noteSeeded()"},
		{
			name: "rngSource.Uint64", was: "func() uint64",
			first: "if rng.isShared() { if number, ok := sharedRandom(); ok { return number } }",
		},
	},
	"math/rand/v2/rand.go": {{name: "runtime_rand", was: "func() uint64"}},
	"net/dial.go": {{
		name: "Dialer.DialContext", was: "func(ctx context.Context, network, address string) (Conn, error)",
	}},
	"net/lookup.go": {
		{name: "Resolver.LookupHost", was: "func(ctx context.Context, host string) (addrs []string, err error)"},
		{name: "Resolver.lookupIPAddr", was: "func(ctx context.Context, network, host string) ([]IPAddr, error)"},
	},
	"os/file.go":          {{name: "File.Read", was: "func(b []byte) (n int, err error)"}},
	"runtime/rand.go":     {{name: "cheaprandn", was: "func(n uint32) uint32"}},
	"runtime/runtime2.go": {{name: "waitReason.isIdleInSynctest", was: "func() bool"}},
	"runtime/time.go": {
		{name: "timeSleep", was: "func(ns int64)", as: "time.Sleep"},
		{
			name: "newTimer", as: "time.newTimer",
			was: "func(when, period int64, f func(arg any, seq uintptr, delay int64), arg any, c *hchan) *timeTimer",
		},
		{name: "stopTimer", was: "func(t *timeTimer) bool", as: "time.stopTimer"},
		{name: "resetTimer", was: "func(t *timeTimer, when, period int64) bool", as: "time.resetTimer"},
	},
	"sync/pool.go": {{name: "Pool.Get", was: "func() any"}, {name: "Pool.Put", was: "func(x any)"}},
	"time/sleep.go": {
		{name: "Sleep", was: "func(d Duration)"},
		{
			name: "newTimer",
			was:  "func(when, period int64, f func(any, uintptr, int64), arg any, cp unsafe.Pointer) *Timer",
		},
		{name: "stopTimer", was: "func(*Timer) bool"},
		{name: "resetTimer", was: "func(t *Timer, when, period int64) bool"},
		{name: "Timer", was: "struct{C <-chan Time; initTimer bool}", field: "machine bool"},
	},
	"time/time.go": {{name: "Now", was: "func() Time"}},
}

// aside is the name of a function that made way: "Now" becomes "trueNow".
func aside(name string) string { return "true" + strings.ToUpper(name[:1]) + name[1:] }

// rewrite returns the files that a Go tree must have instead of its own or in addition, by their paths below src.
func rewrite(src fs.FS) (map[string][]byte, error) {
	files := map[string][]byte{}
	all := map[string][]change{}
	for _, p := range []patch{{changes, added}, turns, mapOrder, skipping, process, preemption(), sharing, sockets} {
		for name, text := range p.added {
			files[name] = []byte(text)
		}
		for name, more := range p.changes {
			all[name] = append(all[name], more...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		text, err := fs.ReadFile(src, name)
		if err != nil {
			return nil, err
		}
		if files[name], err = rewriteFile(name, text, all[name]); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// edit replaces the text between two positions.
type edit struct {
	from, to token.Pos
	text     string
}

func rewriteFile(name string, text []byte, changes []change) ([]byte, error) {
	fset := token.NewFileSet()
	// The tree may be newer than this parser. Syntax that it rejects matters only if it hides a declaration.
	file, syntax := parser.ParseFile(fset, name, text, parser.ParseComments|parser.SkipObjectResolution|parser.AllErrors)
	var edits []edit
	for _, c := range changes {
		more, err := c.edits(file, text)
		if err != nil {
			return nil, cmp.Or(syntax, fmt.Errorf("%s: %w", name, err))
		}
		edits = append(edits, more...)
	}
	return apply(file.FileStart, text, edits), nil
}

// apply edits a text that begins at start. It works from the end, so that offsets stay valid.
func apply(start token.Pos, text []byte, edits []edit) []byte {
	slices.SortFunc(edits, func(a, b edit) int { return cmp.Or(int(b.from-a.from), int(b.to-a.to)) })
	for _, e := range edits {
		text = slices.Replace(text, int(e.from-start), int(e.to-start), []byte(e.text)...)
	}
	return text
}

// edits finds the declaration and says how the file must be edited.
func (c change) edits(file *ast.File, text []byte) ([]edit, error) {
	var declared ast.Expr
	var edits []edit
	for _, declaration := range file.Decls {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			if fullName(d) == c.name && c.first != "" && d.Body != nil {
				declared, edits = d.Type, []edit{{d.Body.Lbrace + 1, d.Body.Lbrace + 1, c.first + ";"}}
			} else if fullName(d) == c.name {
				declared, edits = d.Type, c.rename(d)
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				if s, ok := spec.(*ast.TypeSpec); ok && s.Name.Name == c.name {
					end := s.Type.End() - 1 // the closing brace
					declared, edits = s.Type, []edit{{end, end, "\t" + c.field + "\n"}}
				}
			}
		}
	}
	switch {
	case declared == nil:
		return nil, fmt.Errorf("%s is missing", c.name)
	case c.was != "" && !slices.Equal(tokens(typeText(file, text, declared)), tokens(c.was)):
		return nil, fmt.Errorf("%s is %s, not %s", c.name, typeText(file, text, declared), c.was)
	case len(edits) == 0:
		return nil, fmt.Errorf("%s is not linked as %s", c.name, c.as)
	}
	return edits, nil
}

// rename gives a function its name aside, both where it is declared and where it is told to the linker.
func (c change) rename(f *ast.FuncDecl) (edits []edit) {
	from, to := f.Name.Name, aside(f.Name.Name)
	if c.as == "" {
		edits = []edit{{f.Name.Pos(), f.Name.End(), to}}
	} else {
		home, name, _ := strings.Cut(c.as, ".")
		from, to = c.as, home+"."+aside(name)
	}
	if f.Doc == nil {
		return edits
	}
	for _, comment := range f.Doc.List {
		words := strings.Fields(comment.Text)
		if i := slices.Index(words, from); i > 0 && words[0] == "//go:linkname" {
			words[i] = to
			edits = append(edits, edit{comment.Pos(), comment.End(), strings.Join(words, " ")})
		}
	}
	return edits
}

func fullName(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	return typeName(f.Recv.List[0].Type) + "." + f.Name.Name
}
