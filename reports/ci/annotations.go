package ci

import (
	"fmt"
	"io"
	"strings"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// mostAnnotations stays below the ten per kind that GitHub shows for a step.
const mostAnnotations = 5

// WriteAnnotations writes GitHub workflow commands for the most severe problems, and counts the rest.
func WriteAnnotations(w io.Writer, c *Campaign) error {
	problems := c.problems()
	for _, x := range problems[:min(len(problems), mostAnnotations)] {
		message := x.row.Scenario + ", " + x.row.Implementation + ": " + x.problem.words() + x.advice()
		if x.problem.Command != "" {
			message += "\nRun it again: " + x.problem.Command
		}
		properties := []string{"title=" + commandProperty("picklock: "+x.title())}
		if file, line := x.location(); file != "" {
			properties = append(properties, "file="+commandProperty(file), fmt.Sprintf("line=%d", line))
		}
		_, err := fmt.Fprintf(w, "::%s %s::%s\n", x.problem.Severity, strings.Join(properties, ","), commandData(message))
		if err != nil {
			return err
		}
	}
	if more := len(problems) - mostAnnotations; more > 0 {
		_, err := fmt.Fprintf(w, "::notice title=picklock::and %d more\n", more)
		return err
	}
	return nil
}

// commandData escapes the message of a workflow command.
func commandData(text string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(visible.Text(text))
}

// commandProperty escapes a property value of a workflow command.
func commandProperty(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(commandData(visible.Line(text)))
}
