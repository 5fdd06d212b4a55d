package document

import (
	"fmt"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// Lines are lines of text with their positions, written as a block, a single line or a list of either.
//
// In an unquoted line, "#2" and what follows it is text, although YAML takes it for a comment.
type Lines []Text

// maxLines keeps a list of aliases from taking gigabytes.
const maxLines = 100_000

// UnmarshalYAML accepts a scalar or a list of scalars.
func (l *Lines) UnmarshalYAML(node ast.Node) error {
	items := []ast.Node{node}
	if list, ok := node.(*ast.SequenceNode); ok {
		items = list.Values
	}
	for _, item := range items {
		var text Text
		if err := text.UnmarshalYAML(item); err != nil {
			return err
		}
		switch at := item.GetToken(); at.Type {
		case token.LiteralType, token.FoldedType:
			text.Line, text.Column = text.Line+1, text.Indent+1
		case token.SingleQuoteType, token.DoubleQuoteType:
			text.Column++
		case token.StringType:
			text.Value += ordinalAfter(at)
		}
		if len(*l)+strings.Count(text.Value, "\n") >= maxLines {
			return Value{node}.At(fmt.Errorf("there are more than %d lines here; use fewer", maxLines))
		}
		for i, line := range strings.Split(text.Value, "\n") {
			*l = append(*l, Text{Value: line, Line: text.Line + i, Column: text.Column})
		}
	}
	return nil
}

// ordinalAfter returns the comment on the last line of an unquoted scalar, if it starts with a digit.
func ordinalAfter(scalar *token.Token) string {
	next := scalar.Next
	last := scalar.Position.Line + strings.Count(strings.TrimSpace(scalar.Origin), "\n")
	if next == nil || next.Type != token.CommentType || next.Position.Line != last ||
		strings.IndexAny(next.Value, "0123456789") != 0 {
		return ""
	}
	return " #" + next.Value
}
