// ByteBuffer, Base64, UUID, Random and System.arraycopy.
import java.nio.*;
import java.util.*;
import java.util.concurrent.ThreadLocalRandom;

public class Bytes extends Checks {
    public static void main(String[] args) {
        for (ByteOrder order : List.of(ByteOrder.BIG_ENDIAN, ByteOrder.LITTLE_ENDIAN)) {
            ByteBuffer b = ByteBuffer.allocate(32).order(order);
            b.put((byte) -1).putShort((short) -2).putChar('中').putInt(3).putLong(-4).putFloat(5.5f).putDouble(-0.1);
            row(order, b.put("ab".getBytes()).flip(), b.array(), b.hashCode(), b.duplicate().equals(b), b.getInt(5));
            row(b.get(), b.getShort(), b.getChar(), b.mark().getInt(), b.getLong(), b.getFloat(), b.getDouble(),
                b.remaining());
            ByteBuffer slice = b.reset().slice();
            row(slice, slice.arrayOffset(), slice.getInt(), slice.compareTo(b), b.compact().toString(),
                b.put(slice.limit(6)));
        }
        ByteBuffer b = ByteBuffer.wrap(new byte[] {1, 2, 3, 4, 5}, 1, 3);
        show(() -> b.getInt(), () -> b.putInt(1), () -> b.get(4), () -> b.getShort(3), () -> b.position(5),
            () -> b.limit(-1),
            () -> b.reset(), () -> b.get(new byte[4]), () -> b.get(new byte[2], 1, 2), () -> ByteBuffer.allocate(-1),
            () -> b);

        Random random = new Random(42);
        for (int length = 0; length < 8; length++) {
            byte[] bytes = new byte[length];
            random.nextBytes(bytes);
            String text = Base64.getEncoder().encodeToString(bytes);
            String url = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
            row(bytes, text, url, Base64.getDecoder().decode(text), Base64.getUrlDecoder().decode(url));
            row(random.nextInt(), random.nextInt(10), random.nextInt(16), random.nextInt(1500000000), random.nextLong(),
                random.nextInt(-5, 5), random.nextInt(8, 16), random.nextInt(-2000000000, 2000000000),
                random.nextLong(1000),
                random.nextInt(0, 1500000000), random.nextLong(-3, Long.MAX_VALUE), random.nextBoolean(),
                random.nextFloat());
            row(random.nextDouble(), random.nextDouble(5), random.nextDouble(-1, 1), (float) random.nextGaussian());
        }
        random.setSeed(-1);
        row(random.ints(4, 1, 7).toArray(), random.nextInt(), ThreadLocalRandom.current().nextInt(3, 4),
            Math.random() < 1);
        show(() -> random.nextInt(0), () -> random.nextInt(2, 2), () -> random.nextLong(-1),
            () -> random.nextDouble(0));
        for (String text : new String[] {"A", "AAAAA", "A=", "AA=", "AA=A", "AAAA=", "AA==A", "AAA=A", "A A=",
            "AA-_"}) {
            show(() -> Base64.getDecoder().decode(text).length);
        }

        UUID id = UUID.fromString("123E4567-e89b-12d3-a456-426614174000"), fresh = UUID.randomUUID();
        row(id, id.hashCode(), id.version(), id.getLeastSignificantBits(), id.compareTo(new UUID(-1, 0)),
            new UUID(1, -1));
        row(fresh.version(), UUID.fromString(fresh.toString()).equals(fresh), fresh.equals(UUID.randomUUID()));
        show(() -> UUID.fromString("order-1"), () -> UUID.fromString("1-2-3-4-5"), () -> UUID.fromString("1-2-3-4-5x"));

        for (int[] at : new int[][] {{0, 1, 3}, {-1, 0, 1}, {2, 0, 3}, {0, 3, 2}, {0, 0, -1}, {3, -1, 2}}) {
            int[] ints = {1, 2, 3, 4};
            show(() -> { System.arraycopy(ints, at[0], ints, at[1], at[2]); return Arrays.toString(ints); });
        }
        show(() -> { System.arraycopy(new String[1], 0, new Object[2], 0, 2); return null; });
        byte[] four = new byte[4];
        row(b.put(0, new byte[] {9, 8}).get(1, four, 1, 2), four, b.slice(1, 2), Base64.getEncoder().encode(b).array());
        row(random.nextFloat(3), random.nextFloat(-1, 1), random.ints(2).toArray());
        show(() -> b.slice(3, 2), () -> Base64.getDecoder().decode("AAA=".getBytes(), four),
            () -> Base64.getEncoder().encode(four, four));
    }
}
