package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** It shares the cluster and Spring's cached application with {@link BillingTest}. */
class SpringChecksTest extends BillingTest {
    @Test
    void fails() {
        assertEquals("", kafka.command("nodes"));
    }
}
