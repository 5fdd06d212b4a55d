package document

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// Limits that keep a small file from taking gigabytes to parse.
const (
	maxDepth  = 100
	maxValues = 1 << 17 // with aliases expanded; each line of a text counts
)

// pastedSpace matches where text copied from a web page has no-break spaces: in the indentation and after a key.
var pastedSpace = regexp.MustCompile(`(?m)^[- \x{a0}]*(?:[\w/!-]+:[ \x{a0}]*)?`)

func cleaned(text string) string {
	text = textfile.Clean(text)
	if strings.Contains(text, "\u00a0") {
		text = pastedSpace.ReplaceAllStringFunc(text, strings.NewReplacer("\u00a0", " ").Replace)
	}
	return text
}

// parse returns the file's only document with its aliases resolved, or nil if it is empty.
func parse(source []byte) (ast.Node, error) {
	text := cleaned(string(source))
	tokens := lexer.Tokenize(text)
	if err := checkStructure(tokens); err != nil {
		return nil, err
	}
	file, err := parser.Parse(tokens, 0)
	if err != nil {
		return nil, err
	}
	for _, doc := range file.Docs {
		if doc.Body != nil && doc.Body.Type() != ast.DirectiveType {
			a := aliases{anchors: map[string]anchor{}}
			err := a.resolve(&doc.Body)
			return doc.Body, err
		}
	}
	return nil, nil
}

// checkStructure refuses a second document, which the library would ignore, and very deep nesting.
func checkStructure(tokens token.Tokens) error {
	depth, content, ended := 0, false, false
	for _, t := range tokens {
		switch t.Type {
		case token.CommentType:
			continue
		case token.DocumentHeaderType, token.DocumentEndType:
			ended = content
			continue
		case token.MappingValueType:
			content = true
		case token.SequenceStartType, token.MappingStartType:
			depth++
		case token.SequenceEndType, token.MappingEndType:
			depth--
		}
		switch place := (Text{Line: t.Position.Line, Column: t.Position.Column}); {
		case ended:
			return At(place, errors.New("a second YAML document starts here; put it in a file of its own"))
		case depth > maxDepth, t.Type == token.SequenceEntryType && place.Column > 10*maxDepth:
			return At(place, fmt.Errorf("lists and maps are nested more than %d deep", maxDepth))
		}
	}
	return nil
}

// aliases replaces aliases by the nodes they name, so that each value can be decoded by itself.
type aliases struct {
	anchors map[string]anchor
	values  int
}

type anchor struct {
	node   ast.Node
	values int
}

func (a *aliases) resolve(at *ast.Node) error {
	a.values++
	var children []*ast.Node
	switch node := (*at).(type) {
	case *ast.AnchorNode:
		before := a.values
		*at = node.Value
		err := a.resolve(at)
		a.anchors[node.Name.GetToken().Value] = anchor{*at, a.values - before}
		return err
	case *ast.AliasNode:
		name := node.Value.GetToken().Value
		target, known := a.anchors[name]
		if !known {
			return Value{node}.At(fmt.Errorf("alias %q has no anchor before it", name))
		}
		if a.values += target.values; a.values > maxValues {
			return Value{node}.At(fmt.Errorf("aliases expand to more than %d values", maxValues))
		}
		*at = target.node
	case *ast.LiteralNode:
		a.values += strings.Count(node.Value.Value, "\n")
	case *ast.StringNode:
		a.values += strings.Count(node.Value, "\n")
	case *ast.TagNode:
		children = append(children, &node.Value)
	case *ast.MappingNode:
		for _, pair := range node.Values {
			children = append(children, &pair.Value)
		}
	case *ast.SequenceNode:
		for i := range node.Values {
			children = append(children, &node.Values[i])
		}
	}
	for _, child := range children {
		if err := a.resolve(child); err != nil {
			return err
		}
	}
	return nil
}
