package ledger

import (
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

func TestWriterOfAnEqualValue(t *testing.T) {
	write := func(client, command string, deadline int64) evidence.Entry {
		return evidence.Entry{
			Kind: evidence.Executed, Client: client, Command: evidence.Command{Args: strings.Fields(command), Reply: "OK"},
			Changes: []evidence.Change{{Store: "redis", Key: "job", After: &evidence.Value{Data: "1", Deadline: deadline}}},
		}
	}
	for _, second := range []struct {
		client, command string
		writer          int
	}{{"c2", "SETEX job 60 1", 1}, {"c2", "EXPIRE job 60", 0}, {"c1", "SETEX job 60 1", 0}} {
		entries := []evidence.Entry{write("c1", "SETEX job 60 1", 1), write(second.client, second.command, 2)}
		l := Join(&history.History{}, []call{}, "job", true, &evidence.Log{Entries: entries})
		if writer := l.Entries[1].Written("job").Writer; writer.Number != second.writer {
			t.Errorf("%v: the writer is request %d", second, writer.Number)
		}
	}
}
