package visible

import (
	"fmt"
	"strings"
)

// plainInShell are the characters that mean nothing to a shell.
const plainInShell = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:,=@%"

// Shell renders a command line that a shell reads back, in one line that shows as it is.
func Shell(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		switch {
		case Line(word) != word:
			quoted[i] = "$'" + escapeBytes(word) + "'" // bash, zsh and ksh take the escapes back
		case word == "" || strings.Trim(word, plainInShell) != "":
			quoted[i] = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		default:
			quoted[i] = word
		}
	}
	return strings.Join(quoted, " ")
}

// escapeBytes writes every byte that is not a plain character by its number.
func escapeBytes(word string) string {
	var b strings.Builder
	for i := range len(word) {
		switch c := word[i]; {
		case c == '\'' || c == '\\':
			b.WriteString("\\" + string(c))
		case c < ' ' || c > '~':
			fmt.Fprintf(&b, "\\x%02x", c)
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}
