package redis

import (
	"maps"
	"slices"
)

// copyKey is COPY. The store knows neither a stream's contents nor that a copy keeps the deadlines of its fields.
func copyKey(r *request) {
	s, db, source, destination := r.server, r.database(), r.word(), r.word()
	replaces := r.accept("REPLACE")
	if r.require(source != destination, "ERR source and destination objects are the same"); !r.valid() {
		return
	}
	copies := db.Exists(source) && (replaces || !db.Exists(destination))
	if r.writeFlag(copies); !copies {
		return
	}
	db.Del(destination)
	if original := s.streamAt(keyOf{r.db, source}); original != nil {
		*r.createStream(destination) = original.clone()
	} else {
		r.silently("COPY", source, destination)
	}
	if remaining := db.TTL(source); remaining != 0 {
		db.SetTTL(destination, remaining)
	}
	fields, _ := db.HKeys(source)
	for _, field := range fields {
		if remaining := db.HTTL(source, field); remaining != 0 {
			db.HExpire(destination, field, remaining)
		}
	}
	r.modified(destination, "copy_to")
}

func (s stream) clone() stream {
	s.entries, s.groups = slices.Clone(s.entries), maps.Clone(s.groups)
	for _, name := range sortedKeys(s.groups) {
		g := *s.groups[name]
		g.seen, g.pending = maps.Clone(g.seen), slices.Clone(g.pending)
		for i, p := range g.pending {
			g.pending[i] = new(*p)
		}
		s.groups[name] = &g
	}
	return s
}
