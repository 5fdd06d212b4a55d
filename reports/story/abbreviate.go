package story

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// abbreviations maps short forms to what they stand for. Different texts never share one.
type abbreviations map[string]string

func (a abbreviations) of(text string, length int) string {
	stem := clip(text, length)
	for n, short := 2, stem; ; n++ {
		if known, taken := a[short]; !taken || known == text {
			a[short] = text
			return short
		}
		short = stem + "#" + strconv.Itoa(n)
	}
}

// random matches UUIDs and long runs of letters and digits.
var random = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|[\w+/-]{22}==|[[:alnum:]]{16,}`)

const (
	tokenLength = 4
	longestWord = 100
)

// short abbreviates the random tokens in a text.
func (d *dataLog) short(text string) string {
	if d == nil {
		return text
	}
	return random.ReplaceAllStringFunc(text, func(token string) string {
		isWord := !strings.ContainsAny(token, "0123456789=") && token != strings.ToUpper(token)
		if isWord || !strings.ContainsFunc(token, unicode.IsLetter) {
			return token
		}
		if strings.HasPrefix(token, "0x") {
			return d.words.of(token, len("0x")+tokenLength)
		}
		return d.words.of(token, tokenLength)
	})
}

// value renders an argument, a reply or stored data.
func (d *dataLog) value(text string) string {
	if r, decoded := d.Log.Records[text]; decoded && len(d.t.c.Owners[r.Owner]) > 0 {
		var machines []string // several may share an identity
		for _, process := range d.t.c.Owners[r.Owner] {
			machines = append(machines, d.t.c.Name(process))
		}
		return d.t.recordText(strings.Join(machines, "="), &r)
	}
	if text = unixMillis.ReplaceAllStringFunc(d.short(text), d.timestamp); len(text) > longestWord {
		return d.words.of(text, longestWord)
	}
	return text
}

var unixMillis = regexp.MustCompile(`\b\d{12,13}\b`)

// timestamp renders Unix milliseconds near the time of the run in seconds since its start.
func (d *dataLog) timestamp(digits string) string {
	millis, _ := strconv.ParseInt(digits, 10, 64)
	if at := d.t.c.Clocks.At(millis); d.t.c.Clocks.Known && at.Abs() < 24*time.Hour {
		return "@" + quantity.Decimal(at, 3) + "s"
	}
	return digits
}

// command renders a request. Of a script it leaves out the text or digest, and the number of keys.
func (d *dataLog) command(args []string) string {
	words := []string{strings.ToUpper(args[0])}
	if slices.ContainsFunc(args, isQueueNode) && d.OnZooKeeper() {
		words[0] = args[0]
	}
	rest := args[1:]
	if strings.HasPrefix(ledger.Verb(args), "EVAL") && len(rest) >= 2 {
		words, rest = append(words, ".."), rest[2:]
	}
	for _, arg := range rest {
		word := d.value(arg)
		if _, decoded := d.Log.Records[arg]; !decoded && (word == "" || strings.ContainsAny(word, " \n\t")) {
			word = strconv.Quote(word)
		}
		words = append(words, word)
	}
	return strings.Join(atMost(words, 16), " ")
}

func clip(text string, length int) string {
	if len(text) <= length {
		return text
	}
	return strings.ToValidUTF8(text[:length], "") + ".."
}

// atMost cuts a list, and says so.
func atMost(items []string, n int) []string {
	if len(items) <= n {
		return items
	}
	return append(items[:n-1:n-1], fmt.Sprintf("and %d more", len(items)-n+1))
}
