package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.ConnectException;
import java.net.Socket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import steplog.SteplogCluster;

/** Under PER_CLASS, the tests of a class and of its nested classes share a cluster, which ends with that class. */
class PerClassTest {
    static String address;

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class Owner {
        @RegisterExtension
        final SteplogCluster kafka = new SteplogCluster(1);

        @RepeatedTest(2)
        void sharesTheCluster() {
            if (address == null) {
                address = kafka.bootstrapServers();
            }
            assertEquals(address, kafka.bootstrapServers());
        }

        @Nested
        class Inner {
            @RepeatedTest(1)
            void hasItToo() {
                sharesTheCluster();
            }
        }

        @AfterAll
        void stillHasIt() {
            sharesTheCluster();
        }
    }

    @AfterAll
    static void clusterHasEnded() {
        int port = Integer.parseInt(address.split(":")[1]);
        assertThrows(ConnectException.class, () -> new Socket("127.0.0.1", port).close());
    }
}
