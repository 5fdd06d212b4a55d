package cause

// ContextEnded says that the context of an acquire ended as that returned with Event, and that the run passes if the
// contexts stay live.
const ContextEnded Fact = "context-ended"

// endedContext cites the first holder of an overlap whose context had ended, if the overlap needs that.
func (a *analysis) endedContext() []Clause {
	if !a.Log.PassesWithLiveContexts {
		return nil
	}
	for _, g := range a.grants {
		if a.Result(g.Op).ContextEnd != "" && g.Start < a.at {
			return []Clause{a.about(ContextEnded, g.Op)}
		}
	}
	return nil
}
