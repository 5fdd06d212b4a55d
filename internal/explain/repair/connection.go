package repair

import "github.com/picklock-dev/picklock/internal/explain/cause"

// connectionFix is for a machine that seems to send nothing, because it keeps writing to a broken connection.
func connectionFix(f cause.Facts) string {
	for _, c := range f.Clauses {
		if c.Fact != cause.Silent && c.Fact != cause.SentNothing {
			continue
		}
		latest, wrote := f.Log.DeadWrites[machineOf(c)]
		if wrote && latest >= f.Violation.From {
			return "The client keeps writing to a connection that has ended. Close it after an error, and connect again."
		}
	}
	return ""
}

func machineOf(c cause.Clause) string {
	switch {
	case c.Event != nil:
		return c.Event.Node
	case c.Request != nil:
		return c.Request.Client
	}
	return ""
}
