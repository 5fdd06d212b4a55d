package history

// External reports whether another program than picklock recorded the history, and only the clients' side of it.
func (h *History) External() bool {
	if h.Header.Checks != nil || h.Header.Implementation != "" || h.Header.Opaque || h.Header.ServerOnly {
		return false
	}
	for i := range h.Events {
		if e := &h.Events[i]; !e.ByClient() && e.Process != ProcessFault {
			return false
		}
	}
	return true
}
