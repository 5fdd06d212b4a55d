package plan

// asksAllServers is true of a request that takes the lock on each of three or more servers.
func asksAllServers(e *Enumeration, c StepCase) bool {
	at := c.Step
	return e.Version > 5 && at.Phase == BeforeWork && at.Under == "" && at.Lock == WritesLock &&
		e.lock.servers > 2 && len(at.Copies) == e.lock.servers-1
}

// splitVotes divides the servers among three machines, so that none has a majority.
//
// The actor wins the first server and crashes. A little later, the two others win half of the rest each. The actor's
// vote expires first, and gives one of them a majority whose older votes expire during its work.
func splitVotes(s *script, at *Step) {
	s.inject("crash %s silent before %s of %s", Actor, at.Copies[0], Actor)
	for _, request := range at.Copies[s.lock.servers/2:] {
		s.inject("gap of %s for %s before %s of %s", Rival, s.gap, request, Rival)
	}
	later := min(s.long/2, s.lease/4)
	s.add(Rival, wait(later))
	s.add(Holder, wait(later+s.gap/4))
	s.call(Rival, s.long)
	s.call(Holder, s.long)
	s.lasts(at, s.lease+later+s.long)
}
