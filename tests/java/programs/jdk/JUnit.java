import static org.junit.jupiter.api.Assertions.*;

import java.util.*;
import org.junit.Assert;

public class JUnit extends Checks {
    static void each(Action... actions) throws Exception {
        for (Action action : actions) {
            try { action.run(); print("passed"); } catch (AssertionError e) { row(e, e.getCause()); }
        }
    }

    public static void main(String[] args) throws Exception {
        String pad = "0123456789".repeat(3);
        Integer one = 1;
        Long two = 2L;
        each(() -> Assert.fail(), () -> Assert.assertTrue("why", false), () -> Assert.assertFalse(true),
            () -> Assert.assertNull("why", 1), () -> Assert.assertNotNull(null), () -> Assert.assertSame(one, two),
            () -> Assert.assertNotSame(one, one), () -> Assert.assertEquals(1, 1L), () -> Assert.assertEquals("why", 1, 2),
            () -> Assert.assertEquals("1", one), () -> Assert.assertEquals("tea", "team"),
            () -> Assert.assertEquals("why", pad + "a" + pad, pad + "b" + pad), () -> Assert.assertEquals("a", null),
            () -> Assert.assertEquals(1.0, 1.0), () -> Assert.assertEquals(1.0, 1.2, 0.3),
            () -> Assert.assertEquals(1f, 1.2f, 0.1f), () -> Assert.assertNotEquals(1, 1L),
            () -> Assert.assertNotEquals("why", "a", "a"), () -> Assert.assertArrayEquals(new byte[1], new byte[1]),
            () -> Assert.assertArrayEquals("why", new int[1], new int[2]), () -> Assert.assertArrayEquals(new long[1], null),
            () -> Assert.assertArrayEquals(new String[] {"a", "b"}, new String[] {"a", "c"}),
            () -> print(Assert.assertThrows(RuntimeException.class, () -> Long.parseLong("x"))),
            () -> Assert.assertThrows(Error.class, () -> Long.parseLong("x")),
            () -> Assert.assertThrows("why", Error.class, () -> {}));
        each(() -> fail(), () -> fail("why"), () -> fail(new Error()), () -> assertTrue(false, () -> "why"),
            () -> assertFalse(true), () -> assertNull(new int[2]), () -> assertNotNull(null, "why"),
            () -> assertSame(one, two), () -> assertEquals(1, one), () -> assertEquals(two, 2), () -> assertEquals(1, two),
            () -> assertEquals(1, 2, "why"), () -> assertEquals('a', 'b'), () -> assertEquals(0.1f, 1),
            () -> assertEquals(List.of(1), List.of(1)), () -> assertEquals(1.0, 1.2, 0.1), () -> assertEquals(1, 1, -1),
            () -> assertNotEquals(1, 1L), () -> assertNotEquals("a", "b"), () -> assertArrayEquals(new int[1], new int[2]),
            () -> assertArrayEquals(new byte[] {1, 2}, new byte[] {1, 3}, "why"), () -> assertArrayEquals(null, new long[0]),
            () -> assertInstanceOf(Map.Entry.class, 1), () -> assertInstanceOf(Long.class, null),
            () -> print(assertThrows(RuntimeException.class, () -> Long.parseLong("x"))),
            () -> assertThrows(Error.class, () -> Long.parseLong("x")), () -> assertThrows(Error.class, () -> {}, "why"),
            () -> print(assertDoesNotThrow(() -> 1)), () -> assertDoesNotThrow(() -> print(Long.parseLong("x"))));
    }
}
