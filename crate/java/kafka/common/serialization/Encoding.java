package org.apache.kafka.common.serialization;

import java.nio.ByteBuffer;
import java.nio.charset.*;
import java.util.*;
import org.apache.kafka.common.errors.SerializationException;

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
