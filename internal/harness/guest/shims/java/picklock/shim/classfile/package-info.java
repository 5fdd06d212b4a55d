/**
 * Patches class files, as described in chapter 4 of the JVM specification. The shim is built from source with the
 * JDK alone.
 *
 * <p>The JDK's {@code java.lang.classfile} makes a guest start more slowly. With this package rewritten on top of it,
 * still moving frames and copying unpatched methods, the JVM took 33 % more CPU time for the example Pairs, 21 % for
 * Curator and 19 % for RedissonLocks, or 0.2 to 0.5 s. These are medians of 9, 9 and 3 starts on JDK 25, each with one
 * run in which two clients acquire once.
 *
 * <p>A patch leaves the types at every jump target as they are, so stack map frames are only moved, never computed.
 * Constants are only appended, so everything that is not patched is copied without being parsed.
 *
 * <p>This code runs while the JDK's own classes load, and must therefore use no lambdas or streams.
 */
package picklock.shim.classfile;
