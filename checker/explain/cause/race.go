package cause

import (
	"slices"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/checker/history"
)

// dataRace is a call that wrote after another had changed what it had read.
type dataRace struct {
	read, change, write dataAccess
	// before are the accesses before the write.
	before []dataAccess
	// readAgain says that the call had looked at the key again since.
	readAgain bool
}

// races lists them by their write. Of those with one write, the latest read comes first.
func races(all []dataAccess) (found []dataRace) {
	for i, write := range all {
		if write.setsSameValue() {
			write.Fact = DataWrite
		} else if write.Fact != DataWrite {
			continue
		}
		changed, readAgain := map[string]dataAccess{}, map[string]bool{}
		for _, x := range slices.Backward(all[:i]) {
			switch other, outdated := changed[x.Member]; {
			case x.call != write.call && x.Fact == DataWrite:
				changed[x.Member] = x
			case x.call == write.call && x.Fact == DataRead:
				if outdated {
					found = append(found, dataRace{x, other, write, all[:i], readAgain[x.Member]})
				}
				readAgain[x.Member] = readAgain[x.Member] || x.asks
			}
		}
	}
	return found
}

// setsSameValue reports whether a write succeeded and changed nothing, as when a second call sets a marker.
func (x dataAccess) setsSameValue() bool {
	e := x.Request
	return x.Fact == DataRead && x.everRead && e != nil && ledger.Verb(e.Args) == "SET" && e.Reply == "OK"
}

// missedWrite finds a read that lagged behind the write of another call, and the write that its own call then made.
func missedWrite(all []dataAccess) (r dataRace, found bool) {
	for i, read := range all {
		if !lagged(nil, &read.Clause) {
			continue
		}
		missed := slices.IndexFunc(all[:i], func(x dataAccess) bool {
			return x.Fact == DataWrite && x.Member == read.Member && x.call != read.call && x.To > read.To-read.Event.Wait
		})
		own := slices.IndexFunc(all[i:], func(x dataAccess) bool { return x.Fact == DataWrite && x.call == read.call })
		if missed >= 0 && own >= 0 {
			return dataRace{read: read, change: all[missed], write: all[i+own]}, true
		}
	}
	return r, false
}

func lagged(_ *history.Header, c *Clause) bool { return c.Event != nil && c.Event.Wait > 0 }

// mostTelling picks the race that is most like a lost update of protected data. Applications also race for caches and
// logs, which break no invariant.
func mostTelling(all []dataRace) dataRace {
	for _, telling := range []func(dataRace) bool{
		func(r dataRace) bool { return r.read.asks && !r.readAgain },
		func(r dataRace) bool { return r.change.afterAcquire && r.write.afterAcquire },
		func(r dataRace) bool { return r.write.Member == r.read.Member },
		func(r dataRace) bool { return r.write.everRead },
	} {
		if rest := ledger.Filter(all, telling); len(rest) > 0 {
			all = rest
		}
	}
	return all[0]
}
