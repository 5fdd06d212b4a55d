package program

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/picklock-dev/picklock/internal/tests/programs/generated/point"
)

//go:embed guests
var guests embed.FS

// guestFiles have, for each language, the name of the file that declares a point, and what makes its text.
var guestFiles = map[string]struct {
	name string
	text func(point.Point) string
}{
	"python": {"point.py", declareInPython},
	"node":   {"point.cjs", declareInNode},
	"java":   {"Point.java", declareInJava},
}

// WriteGuest writes the program of a point in another language to a directory, and returns the file to test.
func WriteGuest(p point.Point, directory string) (string, error) {
	sources, err := fs.Sub(guests, "guests/"+p.Language())
	if err != nil {
		return "", err
	}
	if err := os.CopyFS(directory, sources); err != nil {
		return "", err
	}
	f := guestFiles[p.Language()]
	file := filepath.Join(directory, f.name)
	return file, os.WriteFile(file, []byte(f.text(p)), 0o644)
}

// option is a declaration of the Go program. Its value is a time in milliseconds, or true.
type option struct {
	name  string
	value any
}

func optionsOf(p point.Point) []option {
	options := []option{{"lease", declaredLease(p).Milliseconds()}}
	switch {
	case p.Has("loop"):
		options = append(options, option{"within", leader(p).Within.Milliseconds()})
	case p.IsCall():
		options = append(options, option{"longest", longest(p).Milliseconds()})
	}
	if p.Has("failsopen") {
		options = append(options, option{"failsOpen", true})
	}
	if p.Has("handler") {
		options = append(options, option{"concurrent", true})
	}
	return options
}

func declareInPython(p point.Point) string {
	subject := p.List()[0]
	class := map[string]string{"job": "Job", "handler": "Job", "loop": "Leader", "lock": "Lock"}[subject]
	text := fmt.Sprintf("import program\n\n\nclass %s(program.%sProgram):\n    point = %q\n", class, title(subject), p)
	for _, o := range optionsOf(p) {
		value := "True"
		if ms, is := o.value.(int64); is {
			value = fmt.Sprint(float64(ms) / 1000)
		}
		text += fmt.Sprintf("    %s = %s\n", strings.ReplaceAll(o.name, "sO", "s_o"), value)
	}
	return text
}

func declareInNode(p point.Point) string {
	subject := p.List()[0]
	export := map[string]string{"job": "job", "handler": "job", "loop": "leader", "lock": "lock"}[subject]
	var options string
	for _, o := range optionsOf(p) {
		options += fmt.Sprintf("%s: %v, ", o.name, o.value)
	}
	if p.Has("handler") {
		options += "calls: [['pay', 'order-1'], ['pay', 'order-2']], invariant: (m, app) => app.invariant()"
	}
	return fmt.Sprintf("const program = require('./program.cjs');\nexports.options = { %s };\n"+
		"exports.%s = (m) => program.%s(m, %q, exports.options.lease);\n", options, export, subject, p)
}

func declareInJava(p point.Point) string {
	subject, machine := p.List()[0], "JobMachine"
	if p.IsLibrary() {
		machine = "Machine"
	}
	var options []string
	for _, o := range optionsOf(p) {
		options = append(options, fmt.Sprintf("%s = %v", o.name, o.value))
	}
	if p.Has("handler") {
		options = append(options, `calls = {"pay order-1", "pay order-2"}`)
	}
	return fmt.Sprintf("@picklock.Options(%s)\npublic class Point extends Program.Of%s {\n"+
		"    public Point(picklock.%s m) { super(m, %q, %d); }\n}\n",
		strings.Join(options, ", "), title(subject), machine, p, declaredLease(p).Milliseconds())
}

func title(word string) string { return strings.ToUpper(word[:1]) + word[1:] }
