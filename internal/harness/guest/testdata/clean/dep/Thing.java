package dep;

/** A type that the shared package links with, although --shared does not name it. */
public interface Thing {}
