package foreign

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// logged matches an operation, bare as in history.txt or behind the name of the logger.
var logged = regexp.MustCompile(`(?:^|jepsen\.(?:util|print)(?: -|:)?\s)\s*((?:\d+|:\w+)(?:\s.*)?)$`)

// outcomeWord marks a line that must not be skipped as the output of another logger.
var outcomeWord = regexp.MustCompile(`\t:(invoke|ok|fail|info)\t`)

// logLevel marks the first line of a logger's message. Its further lines, such as those of the test's map, can begin
// like an operation, so after a message only a wholeOperation counts without the name of a logger.
var (
	logLevel       = regexp.MustCompile(`^[^a-z]*\b(TRACE|DEBUG|INFO|WARN|ERROR)\b`)
	wholeOperation = regexp.MustCompile(`^(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s`)
)

// readLog passes the operations in a Jepsen log to add: process, type, f, value and error.
func readLog(in io.Reader, add func(*value, int) error) error {
	lines, fields := bufio.NewScanner(in), bufio.NewReader(nil)
	lines.Buffer(nil, maxRecord)
	number, hasMessages := 1, false
	for ; lines.Scan(); number++ {
		line := strings.TrimSpace(lines.Text())
		match := logged.FindStringSubmatch(line)
		hasMessages = hasMessages || logLevel.MatchString(line)
		if match == nil || hasMessages && match[1] == line && !wholeOperation.MatchString(line) {
			if outcomeWord.Match(lines.Bytes()) {
				return fmt.Errorf("line %d: want a process number or :nemesis before the operation", number)
			}
			continue
		}
		fields.Reset(strings.NewReader(match[1]))
		v := value{kind: object}
		if err := readFields(fields, number, &v); err != nil {
			return err
		}
		if rest, _ := io.ReadAll(fields); len(rest) > 0 { // free text
			v.add("error", value{kind: text, text: strings.Trim(string(rest), " \t:\"")})
		}
		if err := add(&v, number); err != nil {
			return err
		}
	}
	if err := lines.Err(); errors.Is(err, bufio.ErrTooLong) {
		return fmt.Errorf("line %d: longer than %d bytes", number, maxRecord)
	}
	return lines.Err()
}

func readFields(line *bufio.Reader, number int, v *value) (err error) {
	defer catch(&err)
	r := ednReader{source: source{r: line, line: number, budget: maxRecord}}
	for _, name := range []string{"process", "type", "f", "value"} {
		v.add(name, r.value(0))
	}
	return nil
}
