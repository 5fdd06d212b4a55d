/**
 * Patches class files, as described in chapter 4 of the JVM specification. The shim is built from source with the
 * JDK alone, and the JDK's Class-File API uses lambdas.
 *
 * <p>A patch leaves the types at every jump target as they are, so stack map frames are only moved, never computed.
 * Constants are only appended, so everything that is not patched is copied without being parsed.
 *
 * <p>This code runs while the JDK's own classes load, and must therefore use no lambdas or streams.
 */
package picklock.shim.classfile;
