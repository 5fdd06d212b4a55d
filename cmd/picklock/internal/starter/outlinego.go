package starter

import (
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// goOutline writes the test into the function's package, since the function need not be exported.
func goOutline(f function) (starter, error) {
	file, err := parser.ParseFile(token.NewFileSet(), f.file, f.source, parser.SkipObjectResolution)
	if err != nil {
		return starter{}, err
	}
	i := slices.IndexFunc(file.Decls, func(d ast.Decl) bool {
		declared, is := d.(*ast.FuncDecl)
		return is && declared.Name.Name == f.name && receiverType(declared) == f.class
	})
	if i < 0 {
		return starter{}, f.undefined()
	}
	variables, call := goCall(file.Decls[i].(*ast.FuncDecl))
	template, _ := starterFiles.ReadFile("templates/function_test.go.txt") // it is embedded
	test := "TestPicklock" + capitalized(f.class+capitalized(f.name))
	text, err := format.Source([]byte(strings.NewReplacer("$PACKAGE", file.Name.Name, "$TEST", test,
		"$IMPORTS", goImports(file, variables), "$VARIABLES", variables, "$CALL", call).Replace(string(template))))
	directory := filepath.Dir(f.file)
	path := filepath.Join(directory, strings.ToLower(f.class+f.name)+"_picklock_test.go")
	return starter{
		lock: starterFile{path: path, text: string(text)},
		next: append(moduleSetup(), "go mod tidy", visible.Shell("go", "test", "-C", directory, "-run", test)),
	}, err
}

func receiverType(d *ast.FuncDecl) string {
	if d.Recv.NumFields() == 0 {
		return ""
	}
	return strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*")
}

// goCall declares a variable for the receiver and for each parameter but the context.
func goCall(d *ast.FuncDecl) (variables, call string) {
	var arguments []string
	if d.Recv != nil {
		variables, call = "var receiver "+receiverType(d)+"\n", "receiver."
	}
	for _, field := range d.Type.Params.List {
		for i := range max(len(field.Names), 1) {
			name, kind := fmt.Sprint("argument", len(arguments)+1), types.ExprString(field.Type)
			if i < len(field.Names) && !slices.Contains([]string{"_", "m", "ctx", "receiver"}, field.Names[i].Name) {
				name = field.Names[i].Name
			}
			if element, variadic := strings.CutPrefix(kind, "..."); variadic {
				variables, name = variables+"var "+name+" []"+element+"\n", name+"..."
			} else if kind == "context.Context" {
				name = "ctx"
			} else {
				variables += "var " + name + " " + kind + "\n"
			}
			arguments = append(arguments, name)
		}
	}
	call += d.Name.Name + "(" + strings.Join(arguments, ", ") + ")"
	switch results := d.Type.Results; {
	case results.NumFields() == 0 || types.ExprString(results.List[len(results.List)-1].Type) != "error":
		return variables, call + "\nreturn nil"
	case results.NumFields() > 1:
		return variables, strings.Repeat("_, ", results.NumFields()-1) + "err := " + call + "\nreturn err"
	}
	return variables, "return " + call
}

// importedName follows the convention by which "github.com/redis/go-redis/v9" is package redis.
var importedName = regexp.MustCompile(`(\w+?)(?:[-.]go)?(?:[/.]v\d+)?"$`)

// goImports are those of the file that the variables need.
func goImports(file *ast.File, variables string) (lines string) {
	for _, spec := range file.Imports {
		name, line := "", spec.Path.Value
		if spec.Name != nil {
			name, line = spec.Name.Name, spec.Name.Name+" "+line
		} else if match := importedName.FindStringSubmatch(line); match != nil {
			name = match[1]
		}
		used := regexp.MustCompile(`\W` + regexp.QuoteMeta(name) + `\.`).MatchString(variables)
		if used && !slices.Contains([]string{"context", "testing", "time"}, name) {
			lines += line + "\n"
		}
	}
	return lines
}
