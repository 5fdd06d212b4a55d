package picklock.shim.classfile;

/** A field or method, as an instruction names it. The owner is an internal name. */
public record Reference(String owner, String name, String descriptor) {}
