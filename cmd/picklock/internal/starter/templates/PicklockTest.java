import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Runs picklock's suite on MyLock.java with the project's classes, and fails with the defects that it finds. */
class PicklockTest {
    @Test
    void lock() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder command = new ProcessBuilder("picklock", "run", "--in", "MyLock.java", "--runtime", java);
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process run = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(run.getInputStream().readAllBytes(), UTF_8);
        if (run.waitFor() != 0) {
            fail("picklock exited with code " + run.exitValue() + "\n" + output);
        }
        System.out.print(output);
    }
}
