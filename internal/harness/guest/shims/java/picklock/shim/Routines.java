package picklock.shim;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** What a machine did at its first call, such as a heartbeat. An open call is not waiting for those timers. */
final class Routines {
    private final Set<Long> spans = new HashSet<>();
    private final Set<Object> scheduled = Collections.newSetFromMap(new IdentityHashMap<>());

    Routines(Node node) {
        for (Task task : node.tasks) {
            spans.add(task.timeout);
            scheduled.addAll(Census.scheduledOn(task));
        }
    }

    /** The thread of a scheduler waits for the first of its tasks, for a span that varies. */
    boolean include(Task task) {
        List<Object> queued = Census.scheduledOn(task);
        return queued.isEmpty() ? task.purpose == 0 && spans.contains(task.timeout) : scheduled.containsAll(queued);
    }
}
