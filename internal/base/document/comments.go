package document

import (
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"
)

// orphansHeading precedes the comments whose entries are gone.
const orphansHeading = "# Comments on entries that were removed:"

// KeepComments returns the next version of a file with the comments of the old one. Both are maps of lists of entries.
// A comment follows its entry, which the values of the identifying keys tell from others. If the entry is gone, the
// comment moves to the end.
func KeepComments(old, next string, identifying ...string) (string, error) {
	before, err := readOutline(cleaned(old))
	if err != nil {
		return "", err
	}
	after, err := readOutline(next)
	if err != nil {
		return "", err
	}
	lines := strings.Split(strings.TrimSuffix(next, "\n"), "\n")
	above, beside := make([][]string, len(lines)+2), make([][]string, len(lines)+2) // by line number
	var orphans []string
	end := len(lines) + 1
	for _, c := range before.comments {
		line, isTrailing := end, false
		if place, found := before.placeOf(c); found {
			line, isTrailing = after.lineOf(place, identifying), c.isTrailing && place.line == c.line
		}
		switch {
		case !c.isTrailing && (len(before.places) == 0 || c.line < before.places[0].line):
			above[1] = append(above[1], c.text)
		case line == 0:
			orphans = append(orphans, c.text)
		case isTrailing:
			beside[line] = append(beside[line], c.text)
		default:
			above[line] = append(above[line], c.text)
		}
	}
	if len(orphans) > 0 && !slices.Contains(above[end], orphansHeading) {
		above[end] = append(above[end], orphansHeading)
	}
	above[end] = append(above[end], orphans...)

	var text strings.Builder
	for i, line := range append(lines, "") {
		indent := line[:len(line)-len(strings.TrimLeft(line, " "))]
		for _, comment := range above[i+1] {
			text.WriteString(indent + comment + "\n")
		}
		// The writer's own comments are among the old ones already.
		isKept := slices.ContainsFunc(before.comments, func(c comment) bool { return c.text == line })
		if i < len(lines) && !isKept {
			text.WriteString(strings.Join(append([]string{line}, beside[i+1]...), " ") + "\n")
		}
	}
	return text.String(), nil
}

type comment struct {
	text       string
	line       int
	isTrailing bool // it follows something on its line
}

// place is the line of a list's key, or of a key in one of its entries.
type place struct {
	line       int
	list, key  string
	entry      map[string]string // nil for the list's key
	opensEntry bool
}

type outline struct {
	comments []comment
	places   []place // in the order of their lines
}

func readOutline(text string) (*outline, error) {
	o := &outline{}
	lines := strings.Split(text, "\n")
	for _, t := range lexer.Tokenize(text) {
		if t.Type != token.CommentType {
			continue
		}
		c := comment{text: "#" + strings.TrimRight(t.Value, " \t\r\n"), line: t.Position.Line}
		c.isTrailing = strings.TrimSpace(lines[min(c.line, len(lines))-1]) != c.text
		o.comments = append(o.comments, c)
	}
	var whole Value
	err := Decode([]byte(text), &whole, "a baseline")
	if err != nil {
		return nil, fmt.Errorf("its comments cannot be kept: %w", err)
	}
	for _, list := range pairsOf(whole.node) {
		name := list.Key.GetToken()
		o.places = append(o.places, place{line: name.Position.Line, list: name.Value})
		if entries, isList := list.Value.(*ast.SequenceNode); isList {
			o.addEntries(name.Value, entries)
		}
	}
	return o, nil
}

func (o *outline) addEntries(list string, entries *ast.SequenceNode) {
	for _, node := range entries.Values {
		entry := map[string]string{}
		for i, pair := range pairsOf(node) {
			key := pair.Key.GetToken()
			entry[key.Value] = pair.Value.GetToken().Value
			o.places = append(o.places, place{key.Position.Line, list, key.Value, entry, i == 0})
		}
	}
}

func pairsOf(node ast.Node) []*ast.MappingValueNode {
	if mapping, isMap := node.(*ast.MappingNode); isMap {
		return mapping.Values
	}
	return nil
}

// placeOf finds what a comment is about: the key on or before its line if it trails one, and otherwise the next key.
func (o *outline) placeOf(c comment) (place, bool) {
	i := slices.IndexFunc(o.places, func(p place) bool { return p.line >= c.line })
	switch {
	case c.isTrailing && i < 0 && len(o.places) > 0:
		return o.places[len(o.places)-1], true
	case c.isTrailing && i > 0 && o.places[i].line > c.line:
		i--
	case i < 0:
		return place{}, false
	}
	p := o.places[i]
	if p.opensEntry && !c.isTrailing {
		p.key = "" // it is about the whole entry, whichever key comes first
	}
	return p, true
}

// lineOf finds a place of another version, or the start of its entry if only the key is gone. It returns 0 if there is
// none. Of several entries with one identity, it takes the one with the most equal values.
func (o *outline) lineOf(old place, identifying []string) (line int) {
	best := -1
	for _, p := range o.places {
		differs := func(key string) bool { return p.entry[key] != old.entry[key] }
		if p.list != old.list || (p.entry == nil) != (old.entry == nil) || slices.ContainsFunc(identifying, differs) {
			continue
		}
		score := 0
		for key := range old.entry { // order-free: they are counted
			if !differs(key) {
				score += 2
			}
		}
		if p.key == old.key {
			score++
		}
		if score > best {
			best, line = score, p.line
		}
	}
	return line
}
