package org.apache.kafka.common.serialization;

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
    public static <T> Serde<T> serdeFrom(Serializer<T> to, Deserializer<T> from) {
        return new WrapperSerde<T>(to, from);
    }
}
