package runner

import (
	"maps"
	"path"
	"slices"

	"github.com/picklock-dev/picklock/faults"
	"github.com/picklock-dev/picklock/internal/explain/ledger"
)

// keyWriters has, for each key, the request that first wrote it. A lock's name can contain the time, the machine or an
// argument, so a new name is recognized by that request.
type keyWriters map[string]keyWriter

// keyWriter is a request without its values.
type keyWriter struct {
	command        string
	args, position int
	role           faults.Call
}

func writerOf(args []string, key string, role faults.Call) keyWriter {
	w := keyWriter{ledger.Verb(args), len(args), slices.Index(args, key), role}
	if w.command == "EVAL" {
		w.command = ledger.Digest(args)
	}
	return w
}

// nearest is the key with the most similar name among those that such a request wrote; "" if there is none.
func (all keyWriters) nearest(key string, w keyWriter) (nearest string) {
	most := -1
	for _, known := range slices.Sorted(maps.Keys(all)) {
		n := commonEnds(known, key)
		if path.Dir(known) == path.Dir(key) { // the names in a directory can be random
			n += len(key)
		}
		if all[known] == w && n > most {
			nearest, most = known, n
		}
	}
	return nearest
}

// commonEnds is the length of the common prefix and suffix.
func commonEnds(a, b string) int {
	n, prefix, suffix := min(len(a), len(b)), 0, 0
	for prefix < n && a[prefix] == b[prefix] {
		prefix++
	}
	for prefix+suffix < n && a[len(a)-1-suffix] == b[len(b)-1-suffix] {
		suffix++
	}
	return prefix + suffix
}

// recognizeKeys adds the lock keys that have another name than in the experiment.
func (r *run) recognizeKeys(args, written []string, role faults.Call) {
	f := &r.footprint
	for _, key := range written {
		if _, seen := r.writers[key]; r.writers != nil && !seen {
			r.writers[key] = writerOf(args, key, role)
		}
		if _, seen := f.writers[key]; seen || f.writers == nil || slices.Contains(f.keys, key) {
			continue
		}
		if slices.Contains(f.keys, f.writers.nearest(key, writerOf(args, key, role))) {
			f.keys = append(slices.Clip(f.keys), key)
			r.recorder.history.Header.LockKeys = f.keys
		}
	}
}

// isDataNode reports whether a new ephemeral node is known not to be the lock.
func (r *run) isDataNode(node string) bool {
	r.recognizeKeys([]string{"create", node}, []string{node}, 0)
	return r.footprint.known() && !slices.Contains(r.footprint.keys, node)
}
