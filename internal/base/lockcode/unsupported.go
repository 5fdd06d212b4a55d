package lockcode

// Unsupported is the kind of an Abort that is no failure of the lock: it did something that is not simulated, so the
// result is unknown.
const Unsupported = "unsupported"
