package guest

import (
	"slices"
	"testing"
)

const printsMethodType = `public class Types implements picklock.Lock {
  public Types(picklock.Machine m) {}
  public boolean lock(long wait, Runnable lost) {
    System.out.println(java.lang.invoke.MethodType.methodType(Types.class).hashCode());
    return true;
  }
  public void unlock() {}
}`

// Equal hashes would make each machine link its lambdas more slowly than the one before.
func TestJavaMethodTypesOfMachinesDoNotCollide(t *testing.T) {
	outcome := start(t, prepare(t, File{Path: writeFile(t, "Types.java", printsMethodType)})).run(t, "job", "lock", "", 1)
	if c1, c2 := printed(outcome, "c1"), printed(outcome, "c2"); len(c1) != 1 || len(c2) != 1 || slices.Equal(c1, c2) {
		t.Errorf("want two different hashes, got %v and %v", c1, c2)
	}
}
