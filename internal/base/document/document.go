package document

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// Text is a scalar that remembers where it stands.
type Text struct {
	Value        string
	Line, Column int
	Indent       int // of a block: how far its lines are moved to the right
}

// UnmarshalYAML takes any scalar as it is written.
func (t *Text) UnmarshalYAML(node ast.Node) error {
	scalar, ok := node.(ast.ScalarNode)
	token := node.GetToken()
	t.Line, t.Column = token.Position.Line, token.Position.Column
	if !ok {
		return At(*t, errors.New("want a word, a number or a block of text (a bar, then indented lines), "+
			"not a list or a map"))
	}
	switch scalar.Type() {
	case ast.IntegerType, ast.FloatType, ast.InfinityType, ast.NanType:
		t.Value = token.Value // the library reads 1.10 as 1.1, and 010 as 8
	default:
		t.Value = fmt.Sprint(scalar.GetValue())
	}
	if block, isBlock := node.(*ast.LiteralNode); isBlock {
		t.Value = block.Value.Value
		origin := strings.TrimLeft(block.Value.GetToken().Origin, "\n")
		t.Indent = len(origin) - len(strings.TrimLeft(origin, " "))
	}
	if scalar.Type() == ast.NullType {
		t.Value = ""
	}
	return nil
}

// placedError is an error with its place in the file.
type placedError struct {
	line, column int
	cause        error
}

func (e *placedError) Error() string { return fmt.Sprintf("%d:%d: %v", e.line, e.column, e.cause) }

func (e *placedError) Unwrap() error { return e.cause }

// At adds the place of a text to an error about it. An error that has a place keeps it.
func At(t Text, err error) error {
	if errors.As(err, new(*placedError)) {
		return err
	}
	return &placedError{t.Line, t.Column, err}
}

// Read reads a hand-written file. something is what it should be, such as "scenario".
func Read(name, something string) ([]byte, error) {
	text, err := textfile.Read(name, textfile.MaxScenario)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", something, name, err)
	}
	return []byte(text), nil
}

// Decode reads the YAML of something into a document.
func Decode(source []byte, d any, something string) (err error) {
	defer Value{}.refusePanic(&err, something)
	node, err := parse(source)
	if err != nil {
		return oneLine(err, something)
	}
	return Value{node}.decode(d, something)
}

// pageOf is the page of the manual that describes a kind of document.
func pageOf(something string) string {
	if something == "a baseline" || something == "a record" {
		return "docs/guides/defects.md"
	}
	return "docs/reference/scenarios.md"
}

// oneLine makes one line of the library's errors, which quote the source over several lines.
func oneLine(err error, something string) error {
	var placed *placedError
	if errors.As(err, &placed) {
		return placed
	}
	var located yaml.Error
	if !errors.As(err, &located) {
		return fmt.Errorf("1:1: %s", strings.Join(strings.Fields(err.Error()), " "))
	}
	position := Text{Line: 1, Column: 1}
	if token := located.GetToken(); token != nil {
		position.Line, position.Column = token.Position.Line, token.Position.Column
	}
	message := located.GetMessage()
	if strings.Contains(message, "found character '\t'") {
		message = "YAML does not allow a tab here; indent with spaces"
	}
	var unknown *yaml.UnknownFieldError
	if errors.As(err, &unknown) {
		message = strings.Replace(message, "unknown field", "unknown key", 1) + "; see " + pageOf(something) + " for the keys"
	}
	return At(position, errors.New(strings.Join(strings.Fields(message), " ")))
}

// Value is a value whose type is known only later.
type Value struct{ node ast.Node }

// UnmarshalYAML takes anything.
func (v *Value) UnmarshalYAML(node ast.Node) error {
	v.node = node
	return nil
}

// refusePanic makes an error of a panic: the library has one at some files that are no YAML, such as a list that is
// left open, or a tag that nothing follows.
func (v Value) refusePanic(err *error, something string) {
	if cause := recover(); cause != nil {
		*err = v.At(fmt.Errorf(
			"invalid YAML: a value, a list or a map is incomplete; see %s for what %s looks like", pageOf(something), something))
	}
}

// IsNull reports whether the value is missing or null, as opposed to an empty string or list.
func (v Value) IsNull() bool { return v.node == nil || v.node.Type() == ast.NullType }

// Decode reads the value. A value that is not there leaves into as it is.
func (v Value) Decode(into any) error { return v.decode(into, "it") }

func (v Value) decode(into any, something string) (err error) {
	if v.node == nil {
		return nil
	}
	defer v.refusePanic(&err, something)
	if err := yaml.NodeToValue(v.node, into, yaml.Strict()); err != nil {
		return oneLine(err, something)
	}
	return nil
}

// At does the same with the place of the value, or that of the file's beginning if it is not there.
func (v Value) At(err error) error {
	place := Text{Line: 1, Column: 1}
	if v.node != nil {
		position := v.node.GetToken().Position
		place.Line, place.Column = position.Line, position.Column
	}
	return At(place, err)
}

// Keys reads the YAML of something that is a map with some of these keys. Its values are decoded one by one, so that
// one can rest on another.
func Keys(source []byte, something string, names []string) (map[string]Value, error) {
	var whole Value
	if err := Decode(source, &whole, something); err != nil || whole.node == nil {
		return nil, err
	}
	fields, ok := whole.node.(ast.MapNode)
	if !ok {
		return nil, whole.At(errors.New("want keys with their values; see docs/reference/scenarios.md for the keys"))
	}
	for field := fields.MapRange(); field.Next(); {
		if key := field.Key().GetToken(); !slices.Contains(names, key.Value) {
			place := Text{Line: key.Position.Line, Column: key.Position.Column}
			return nil, At(place, fmt.Errorf("unknown key %q; see docs/reference/scenarios.md for the keys", key.Value))
		}
	}
	var values map[string]Value
	err := whole.Decode(&values)
	return values, err
}

// plain is a text that may need no quotes, if YAML does not take it for something else.
var plain = regexp.MustCompile(`^[A-Za-z0-9/][A-Za-z0-9/_.!+ -]*$`)

// Quote writes a text as YAML has it: between double quotes, in the escapes that YAML shares with JSON, where it needs
// any.
func Quote(text string) string {
	if plain.MatchString(text) && !token.IsNeedQuoted(text) {
		return text
	}
	var out strings.Builder
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	if encoder.Encode(text) != nil {
		return `""` // a string can always be encoded
	}
	return strings.TrimSuffix(out.String(), "\n")
}
