package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/picklock-dev/picklock/internal/base/near"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Parse reads one fault. Words and commands may be in any case; the names of machines are taken as they are.
//
// An error is a *SyntaxError.
func Parse(text string) (Fault, error) {
	t, err := parseLine(text, 0, false, 0)
	return t.low, err
}

// ParseTemplate reads one template: a fault whose numbers may be ranges, with optional odds before it.
//
// An error is a *SyntaxError.
func ParseTemplate(text string) (Template, error) { return parseLine(text, 0, true, 0) }

// SyntaxError says what is wrong with the text of a fault and where.
type SyntaxError struct {
	Line    int // from 1; 0 where the text is a single line
	Column  int // from 1, in characters
	Message string
}

func (e *SyntaxError) Error() string {
	if e.Line == 0 {
		return fmt.Sprintf("column %d: %s", e.Column, e.Message)
	}
	return fmt.Sprintf("line %d, column %d: %s", e.Line, e.Column, e.Message)
}

// parseLine reads one line: a fault, or a template where those are welcome. What is wrong in it ends the parser,
// however deep it is, by a panic with the error.
func parseLine(text string, line int, template bool, lease time.Duration) (t Template, err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case *SyntaxError:
			t, err = Template{}, cause
		default:
			panic(cause)
		}
	}()
	p := &parser{text: text, line: line, template: template, tokens: inLeases(split(text), lease)}
	if i := strings.IndexByte(text, '\n'); i >= 0 {
		p.fail(token{start: i}, "one fault has one line")
	}
	p.odds(&t)
	start := p.next
	p.fault(&t.low)
	if t.high = t.low.clone(); strings.Contains(text, rangeMark) { // read again, now the greatest of each range
		p.next, p.greatest, t.high = start, true, Fault{}
		p.fault(&t.high)
	}
	if template {
		t.text = t.String() // each run asks for it
	}
	return t, nil
}

// parser walks over the words of one line.
type parser struct {
	text     string
	line     int
	template bool // ranges and odds are welcome
	greatest bool // of a range its second end is read, not its first
	tokens   []token
	next     int      // index of the current token
	tried    []string // what could have stood where the current token is
	usage    string   // how to write what is being read, empty as long as several forms fit
}

// token is a word of the line and the byte at which it starts. A duration in leases is one word: its text is what it
// comes to, written is what stands in the line.
type token struct {
	text    string
	start   int
	written string
}

// split cuts a line into words. A quantity is one word, even with spaces in it.
func split(text string) []token {
	var tokens []token
	end := 0
	for word := range strings.FieldsSeq(text) {
		start := end + strings.Index(text[end:], word)
		end = start + len(word)
		if last := len(tokens) - 1; last >= 0 && quantity.Continues(tokens[last].text, word) {
			tokens[last].text += word
			tokens[last].written = text[tokens[last].start:end]
		} else {
			tokens = append(tokens, token{text: word, start: start, written: word})
		}
	}
	return tokens
}

// token returns the current word; at the end of the line its text is empty.
func (p *parser) token() token {
	if p.next < len(p.tokens) {
		return p.tokens[p.next]
	}
	return token{start: len(p.text)}
}

// advance moves on to the next word.
func (p *parser) advance() {
	p.next++
	p.tried = p.tried[:0]
}

// note remembers what else could have stood here, for the message if nothing fits.
func (p *parser) note(what string) {
	if !slices.Contains(p.tried, what) {
		p.tried = append(p.tried, what)
	}
}

// accept moves past the current word if it is one of these, and returns which.
func (p *parser) accept(words ...string) (string, bool) {
	for _, word := range words {
		if strings.EqualFold(p.token().text, word) {
			p.advance()
			return word, true
		}
	}
	for _, word := range words {
		p.note(word)
	}
	return "", false
}

// want moves past words that have to come next.
func (p *parser) want(words ...string) {
	for _, word := range words {
		if _, ok := p.accept(word); !ok {
			p.reject("")
		}
	}
}

// synonyms has other words for some kinds, such as the names of their columns in the table of compare.
var synonyms = map[string]Kind{
	"partition": Cut, "isolate": Cut, "outage": Down, "server-outage": Down, "freeze": Pause, "kill": Crash,
	"loss": Drop, "packet-loss": Drop,
}

// reject fails at the current word and tells what could have stood here: all that was tried, and what, unless that is
// empty.
func (p *parser) reject(what string) {
	found := p.token()
	meant := near.Names(strings.ToLower(found.text), p.tried)
	if verb := synonyms[strings.ToLower(found.text)]; slices.Contains(p.tried, verb.row().Name) {
		p.fail(found, fmt.Sprintf("%q is written %q (usage: %s)", found.written, verb, verb.Syntax()))
	}
	choices := make([]string, 0, len(p.tried)+1)
	for _, word := range p.tried {
		choices = append(choices, fmt.Sprintf("%q", word))
	}
	if what != "" {
		choices = append(choices, what)
	}
	message := "expected " + quantity.Choice(choices) + ", found "
	switch {
	case found.text == "":
		message += "the end of the line"
	case len(meant) == 1:
		message += fmt.Sprintf("%q; did you mean %q?", visible.Short(found.written), meant[0])
	default:
		message += fmt.Sprintf("%q", visible.Short(found.written))
	}
	p.fail(found, message)
}

// fail blames a word. Once it is clear what was meant, the error shows how to write it.
func (p *parser) fail(t token, message string) {
	if p.usage != "" {
		message += " (usage: " + p.usage + ")"
	}
	column := utf8.RuneCountInString(p.text[:t.start]) + 1
	panic(&SyntaxError{Line: p.line, Column: column, Message: message})
}

// fault follows all forms at once and drops those that the text rules out.
//
// Two forms that start alike have equal clauses up to where they part, and they part at a word. Therefore the clauses
// at the same index are either all words, or all the same clause.
func (p *parser) fault(f *Fault) {
	candidates := p.forms()
	for i := 0; i < len(candidates[0].clauses); i++ {
		if len(candidates) == 1 {
			p.usage = candidates[0].syntax
		}
		f.Kind = candidates[0].kind
		clause := candidates[0].clauses[i]
		if clause.word == "" {
			clause.read(p, f)
		} else if candidates = p.choose(candidates, i); len(candidates) == 0 {
			p.reject("")
		}
	}
	if p.token().text != "" {
		p.reject("the end of the line")
	}
}

// choose returns the candidates whose i-th clause is the current word. If there are none, it leaves the word alone and
// returns those that can do without.
func (p *parser) choose(candidates []form, i int) []form {
	var matching, without []form
	if i == 1 {
		p.article()
	}
	for _, candidate := range candidates {
		clause := candidate.clauses[i]
		if strings.EqualFold(clause.word, p.token().text) {
			matching = append(matching, candidate)
		} else if clause.optional {
			without = append(without, candidate)
		}
	}
	if len(matching) > 0 {
		p.advance()
		return matching
	}
	for _, candidate := range candidates {
		p.note(candidate.clauses[i].word)
	}
	if verb := candidates[0].clauses[0].word; i == 1 && (verb == "lose" || verb == "delay") {
		for _, name := range callNames {
			p.note(name)
		}
	}
	return without
}

// maxName bounds the names of machines and commands.
const maxName = 64

// node reads the name of a machine, or a role.
func (p *parser) node() NodeRef {
	if next := p.next + 1; next < len(p.tokens) && slices.Contains(roles, NodeRef(strings.ToLower(p.tokens[next].text))) {
		p.article() // no name is followed by a role, so this is none
	}
	ref, ok := nodeRef(p.token().text)
	if !ok {
		p.reject("a machine such as c1")
	}
	p.advance()
	return ref
}

// maxPath bounds the paths of keys and nodes.
const maxPath = 256

// path reads a key or the path of a node: visible characters without a space, and no # where it would look like a
// comment or a number.
func (p *parser) path() string {
	text := p.token().text
	ok := text != "" && len(text) <= maxPath && text[0] != '#'
	for i := 0; ok && i < len(text); i++ {
		ok = text[i] > ' ' && text[i] < 0x7f
	}
	if !ok {
		p.reject("a key or path such as /lock")
	}
	p.advance()
	return text
}

// nodeRef reads a name: a letter, then letters, digits, dots and underscores. A hyphen would make "a-b" ambiguous.
func nodeRef(text string) (NodeRef, bool) {
	if text == "" || len(text) > maxName || !isLetter(text[0]) {
		return "", false
	}
	for i := 1; i < len(text); i++ {
		if c := text[i]; !isLetter(c) && !isDigit(c) && c != '.' && c != '_' {
			return "", false
		}
	}
	for _, role := range roles {
		if strings.EqualFold(text, string(role)) {
			return role, true
		}
	}
	return NodeRef(text), true
}

// link reads client>server, a direction a>b, or both directions a-b where that is allowed.
func (p *parser) link(such string, bothAllowed bool) Link {
	text := p.token().text
	i := strings.IndexAny(text, ">-")
	if i < 0 {
		p.reject(such)
	}
	from, fromOK := nodeRef(text[:i])
	to, toOK := nodeRef(text[i+1:])
	link := Link{From: from, To: to, Both: text[i] == '-'}
	switch {
	case !fromOK, !toOK, link.Both && !bothAllowed:
		p.reject(such)
	case from == to:
		p.fail(p.token(), fmt.Sprintf("%s is not a link: both ends are the same", link))
	}
	p.advance()
	return link
}

// command reads the name of a server command, or the star for any.
func (p *parser) command() string {
	text := p.token().text
	ok := text == AnyCommand
	if !ok && text != "" && len(text) <= maxName {
		ok = true
		for i := 0; i < len(text); i++ {
			c := text[i]
			ok = ok && (isLetter(c) || isDigit(c) || c == '-' || c == '/')
		}
	}
	if !ok {
		p.reject("a command such as GET, or * for any")
	}
	p.advance()
	return strings.ToUpper(text)
}

func isLetter(c byte) bool { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' }

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
