package steplog;

import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/**
 * The library's classes that a configuration can name. The compiler reads this list for Vm.findPlugin.
 * Its order decides the numbers of classes, on which the cost of Class.of, and so the time in a trace, depends.
 */
final class Plugins {
    static final Class<?>[] ALL = {
        ConsumerInterceptor.class, ProducerInterceptor.class, Partitioner.class, RoundRobinPartitioner.class,
        Serializer.class, Deserializer.class, StringSerializer.class, StringDeserializer.class, UUIDSerializer.class,
        UUIDDeserializer.class, ByteArraySerializer.class, ByteArrayDeserializer.class, BytesSerializer.class,
        BytesDeserializer.class, ByteBufferSerializer.class, ByteBufferDeserializer.class, ShortSerializer.class,
        ShortDeserializer.class, IntegerSerializer.class, IntegerDeserializer.class, LongSerializer.class,
        LongDeserializer.class, FloatSerializer.class, FloatDeserializer.class, DoubleSerializer.class,
        DoubleDeserializer.class, BooleanSerializer.class, BooleanDeserializer.class, VoidSerializer.class,
        VoidDeserializer.class,
    };
}
