package picklock.shim;

/** The call and the source lines that a piece of work belongs to. An event loop works for many, one after another. */
record Origin(long purpose, String site) {
    static final Origin NONE = new Origin(0, "");

    static Origin current() {
        return new Origin(Scheduler.running.purpose, Scheduler.node.traced ? Stacks.site() : "");
    }

    /** Makes it that of the running task, and returns the previous one. */
    Origin enter() {
        Task task = Scheduler.running;
        Origin previous = new Origin(task.purpose, task.site);
        task.purpose = purpose;
        task.site = site;
        return previous;
    }

    void run(Runnable work) {
        Origin previous = enter();
        try {
            work.run();
        } finally {
            previous.enter();
        }
    }
}
