package redis

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Bounds on what a client may send. Redis allows bulk strings of 512 MB; a simulated lock needs none of that, and the
// memory of a harness that runs many worlds must be bounded.
const (
	maxBulk    = 64 << 20
	maxLine    = 64 << 10 // of one that announces a length
	maxWords   = 1 << 20
	maxRequest = 2 * maxBulk
)

// nextRequest takes the next complete request off a stream of bytes. It is nil if none has arrived in full. Empty
// requests are skipped. After an error the stream cannot be read on.
func nextRequest(stream *[]byte) ([]string, error) {
	for len(*stream) > 0 {
		words, n, err := cutRequest(*stream)
		if *stream = (*stream)[n:]; n == 0 || len(words) > 0 {
			return words, err
		}
	}
	return nil, nil
}

// cutRequest reads a request, which is an array of bulk strings, and its length in bytes: 0 while it has not arrived in
// full.
func cutRequest(input []byte) (words []string, n int, err error) {
	if input[0] != '*' {
		return nil, 0, fmt.Errorf("expected '*', got '%c'", input[0])
	}
	line, n, err := cutLine(input, "too big mbulk count string")
	if n == 0 {
		return nil, 0, err
	}
	count, ok := parseDecimal(line[1:])
	if !ok || count > maxWords {
		return nil, 0, errors.New("invalid multibulk length")
	}
	var few [8][2]int // the bounds of the words, which become parts of one string once all are there
	arrived, size := few[:0], 0
	for range count {
		line, announced, err := cutLine(input[n:], "too big bulk count string")
		if announced == 0 {
			return nil, 0, err
		}
		if input[n] != '$' {
			return nil, 0, fmt.Errorf("expected '$', got '%c'", input[n])
		}
		length, ok := parseDecimal(line[1:])
		if !ok || length < 0 || length > maxBulk || size+int(length) > maxRequest {
			return nil, 0, errors.New("invalid bulk length")
		}
		n += announced
		end := n + int(length)
		if len(input) < end+2 {
			return nil, 0, nil
		}
		arrived = append(arrived, [2]int{n, end})
		n, size = end+2, size+int(length) // Redis does not look at the line end either
	}
	words = make([]string, len(arrived))
	request := string(input[:n])
	for i, word := range arrived {
		words[i] = request[word[0]:word[1]]
	}
	return words, n, nil
}

// cutLine returns a line without its end, and its length with it. Redis looks for the carriage return only.
func cutLine(input []byte, tooLong string) (line []byte, n int, err error) {
	end := bytes.IndexByte(input[:min(len(input), maxLine+1)], '\r')
	switch {
	case end < 0 && len(input) > maxLine:
		return nil, 0, errors.New(tooLong)
	case end < 0 || end+1 == len(input):
		return nil, 0, nil
	}
	return input[:end], end + 2, nil
}

// describe returns the words of bytes that are exactly one request, nil for anything else. Channels come sorted, since
// client libraries keep them in maps, and subscribe to them in another order in each run.
func describe(request []byte) []string {
	words, err := nextRequest(&request)
	if err != nil || len(request) > 0 {
		return nil
	}
	if len(words) > 2 && strings.HasSuffix(strings.ToLower(words[0]), "subscribe") {
		slices.Sort(words[1:])
	}
	return withoutCredentials(words)
}
