package textfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// DecodeJSON reads one JSON object. Its errors name the line and the key, and no Go type.
func DecodeJSON(text string, into any) error {
	if strings.TrimSpace(text) == "" {
		return errors.New("it is empty")
	}
	lineAt := func(offset int64) int {
		return 1 + strings.Count(text[:min(max(int(offset)-1, 0), len(text))], "\n")
	}
	err := json.Unmarshal([]byte(text), into)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		if strings.HasPrefix(syntax.Error(), "unexpected end") {
			return fmt.Errorf("it is cut off in line %d", lineAt(syntax.Offset))
		}
		return fmt.Errorf("line %d is not valid JSON", lineAt(syntax.Offset))
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		if wrong.Field == "" {
			return errors.New("it is not a JSON object")
		}
		return fmt.Errorf("%q cannot be this %s", wrong.Field, wrong.Value)
	}
	return err
}
