// Serializers and deserializers.
package org.apache.kafka.common.serialization;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.nio.charset.*;
import java.util.*;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;

@steplog.Plugin
public interface Serializer<T> extends Closeable {
    default void configure(Map<String, ?> configs, boolean isKey) {}
    byte[] serialize(String topic, T data);
    default byte[] serialize(String topic, Headers headers, T data) { return serialize(topic, data); }
    default void close() {}
}

@steplog.Plugin
public interface Deserializer<T> extends Closeable {
    default void configure(Map<String, ?> configs, boolean isKey) {}
    T deserialize(String topic, byte[] data);
    default T deserialize(String topic, Headers headers, byte[] data) { return deserialize(topic, data); }
    default T deserialize(String topic, Headers headers, ByteBuffer data) {
        return deserialize(topic, headers, Encoding.remaining(data));
    }
    default void close() {}
}

final class Encoding {
    static Charset charset(Map<String, ?> configs, boolean isKey, String key) {
        Object name = configs.get((isKey ? "key." : "value.") + key);
        if (name == null) name = configs.get(key);
        return name instanceof String text ? Charset.forName(text) : StandardCharsets.UTF_8;
    }
    static byte[] remaining(ByteBuffer data) { return data == null ? null : data.rest(); }
    static byte[] write(long value, int size) {
        byte[] bytes = new byte[size];
        for (; size > 0; value >>= 8) bytes[--size] = (byte) value;
        return bytes;
    }
    static long read(byte[] data, int size, String name) {
        if (data.length != size) {
            throw new SerializationException("Size of data received by " + name + "Deserializer is not " + size);
        }
        long value = 0;
        for (byte b : data) value = value << 8 | b & 0xff;
        return value;
    }
}

public class StringSerializer implements Serializer<String> {
    private Charset charset = StandardCharsets.UTF_8;
    public void configure(Map<String, ?> configs, boolean isKey) {
        charset = Encoding.charset(configs, isKey, "serializer.encoding");
    }
    public byte[] serialize(String topic, String data) { return data == null ? null : data.getBytes(charset); }
}
public class StringDeserializer implements Deserializer<String> {
    private Charset charset = StandardCharsets.UTF_8;
    public void configure(Map<String, ?> configs, boolean isKey) {
        charset = Encoding.charset(configs, isKey, "deserializer.encoding");
    }
    public String deserialize(String topic, byte[] data) { return data == null ? null : new String(data, charset); }
    // As in Kafka, a consumer does not reach a subclass's override of the method above.
    public String deserialize(String topic, Headers headers, ByteBuffer data) {
        return data == null ? null : new String(Encoding.remaining(data), charset);
    }
}
public class UUIDSerializer implements Serializer<UUID> {
    private final StringSerializer text = new StringSerializer();
    public void configure(Map<String, ?> configs, boolean isKey) { text.configure(configs, isKey); }
    public byte[] serialize(String topic, UUID data) { return data == null ? null : text.serialize(topic, "" + data); }
}
public class UUIDDeserializer implements Deserializer<UUID> {
    private final StringDeserializer text = new StringDeserializer();
    public void configure(Map<String, ?> configs, boolean isKey) { text.configure(configs, isKey); }
    public UUID deserialize(String topic, byte[] data) {
        try {
            return data == null ? null : UUID.fromString(text.deserialize(topic, data));
        } catch (IllegalArgumentException e) {
            throw new SerializationException("Error parsing data into UUID", e);
        }
    }
}
public class ByteArraySerializer implements Serializer<byte[]> {
    public byte[] serialize(String topic, byte[] data) { return data; }
}
public class ByteArrayDeserializer implements Deserializer<byte[]> {
    public byte[] deserialize(String topic, byte[] data) { return data; }
}
public class BytesSerializer implements Serializer<Bytes> {
    public byte[] serialize(String topic, Bytes data) { return data == null ? null : data.get(); }
}
public class BytesDeserializer implements Deserializer<Bytes> {
    public Bytes deserialize(String topic, byte[] data) { return Bytes.wrap(data); }
}
public class ByteBufferSerializer implements Serializer<ByteBuffer> {
    public byte[] serialize(String topic, ByteBuffer data) {
        return data == null ? null : Encoding.remaining(data.rewind());
    }
}
public class ByteBufferDeserializer implements Deserializer<ByteBuffer> {
    public ByteBuffer deserialize(String topic, byte[] data) { return data == null ? null : ByteBuffer.wrap(data); }
}
public class ShortSerializer implements Serializer<Short> {
    public byte[] serialize(String topic, Short data) { return data == null ? null : Encoding.write(data, 2); }
}
public class ShortDeserializer implements Deserializer<Short> {
    public Short deserialize(String topic, byte[] data) {
        return data == null ? null : Short.valueOf((short) Encoding.read(data, 2, "Short"));
    }
}
public class IntegerSerializer implements Serializer<Integer> {
    public byte[] serialize(String topic, Integer data) { return data == null ? null : Encoding.write(data, 4); }
}
public class IntegerDeserializer implements Deserializer<Integer> {
    public Integer deserialize(String topic, byte[] data) {
        return data == null ? null : Integer.valueOf((int) Encoding.read(data, 4, "Integer"));
    }
}
public class LongSerializer implements Serializer<Long> {
    public byte[] serialize(String topic, Long data) { return data == null ? null : Encoding.write(data, 8); }
}
public class LongDeserializer implements Deserializer<Long> {
    public Long deserialize(String topic, byte[] data) {
        return data == null ? null : Long.valueOf(Encoding.read(data, 8, "Long"));
    }
}
public class FloatSerializer implements Serializer<Float> {
    public byte[] serialize(String topic, Float data) {
        return data == null ? null : Encoding.write(Float.floatToRawIntBits(data), 4);
    }
}
public class FloatDeserializer implements Deserializer<Float> {
    public Float deserialize(String topic, byte[] data) {
        return data == null ? null : Float.valueOf(Float.intBitsToFloat((int) Encoding.read(data, 4, "")));
    }
}
public class DoubleSerializer implements Serializer<Double> {
    public byte[] serialize(String topic, Double data) {
        return data == null ? null : Encoding.write(Double.doubleToLongBits(data), 8);
    }
}
public class DoubleDeserializer implements Deserializer<Double> {
    public Double deserialize(String topic, byte[] data) { return read(data, ""); }
    public Double deserialize(String topic, Headers headers, ByteBuffer data) {
        return read(Encoding.remaining(data), "Double");
    }
    private static Double read(byte[] data, String name) {
        return data == null ? null : Double.valueOf(Double.longBitsToDouble(Encoding.read(data, 8, name)));
    }
}
public class BooleanSerializer implements Serializer<Boolean> {
    public byte[] serialize(String topic, Boolean data) {
        return data == null ? null : Encoding.write(data ? 1 : 0, 1);
    }
}
public class BooleanDeserializer implements Deserializer<Boolean> {
    public Boolean deserialize(String topic, byte[] data) {
        if (data == null) return null;
        if (Encoding.read(data, 1, "Boolean") <= 1) return data[0] == 1;
        throw new SerializationException("Unexpected byte received by BooleanDeserializer: " + data[0]);
    }
}
public class VoidSerializer implements Serializer<Void> {
    public byte[] serialize(String topic, Void data) { return null; }
}
public class VoidDeserializer implements Deserializer<Void> {
    public Void deserialize(String topic, byte[] data) {
        if (data != null) throw new IllegalArgumentException("Data should be null for a VoidDeserializer.");
        return null;
    }
}

public interface Serde<T> {
    Serializer<T> serializer();
    Deserializer<T> deserializer();
}

public class Serdes {
    public static class WrapperSerde<T> implements Serde<T> {
        private final Serializer<T> serializer;
        private final Deserializer<T> deserializer;

        public WrapperSerde(Serializer<T> to, Deserializer<T> from) { serializer = to; deserializer = from; }
        public Serializer<T> serializer() { return serializer; }
        public Deserializer<T> deserializer() { return deserializer; }
    }
    public static final class StringSerde extends WrapperSerde<String> {
        public StringSerde() { super(new StringSerializer(), new StringDeserializer()); }
    }
    public static final class IntegerSerde extends WrapperSerde<Integer> {
        public IntegerSerde() { super(new IntegerSerializer(), new IntegerDeserializer()); }
    }
    public static final class LongSerde extends WrapperSerde<Long> {
        public LongSerde() { super(new LongSerializer(), new LongDeserializer()); }
    }

    public static Serde<String> String() { return new StringSerde(); }
    public static Serde<Integer> Integer() { return new IntegerSerde(); }
    public static Serde<Long> Long() { return new LongSerde(); }
}
