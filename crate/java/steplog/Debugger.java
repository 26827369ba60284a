package steplog;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The interpreter calls these on a clone of the running program. */
public final class Debugger {
    /** The debugger shows no more of a value. */
    private static final int CHARS_MAX = 200;

    /** Null once it has ended: the main thread then still waits for the others. */
    public static String threadName(Thread thread) { return thread.isAlive() ? thread.getName() : null; }
    /** A record's own text has its key and value last, where they would be cut off. */
    public static String objectText(Object value) {
        if (value instanceof ConsumerRecord<?, ?> it) {
            return recordText(it.key(), it.value(), it.topic() + "-" + it.partition() + "@" + it.offset());
        }
        if (value instanceof ProducerRecord<?, ?> it) {
            return recordText(it.key(), it.value(), it.topic() + (it.partition() == null ? "" : "-" + it.partition()));
        }
        return value instanceof ConsumerRecords<?, ?> records ? recordsText(records) : value.toString();
    }
    public static String floatText(float value) { return Float.toString(value); }
    public static String doubleText(double value) { return Double.toString(value); }

    private static String recordsText(ConsumerRecords<?, ?> records) {
        String text = "";
        for (Object record : records) {
            text += (text.isEmpty() ? "" : ", ") + objectText(record);
            if (text.length() > CHARS_MAX) break;
        }
        return "count=" + records.count() + " [" + text + "]";
    }
    private static String recordText(Object key, Object value, String position) {
        return "{key=" + dataText(key) + ", value=" + dataText(value) + ", " + position + "}";
    }
    private static String dataText(Object data) {
        if (data instanceof String text) return "\"" + text.substring(0, Math.min(text.length(), CHARS_MAX)) + "\"";
        return data instanceof byte[] bytes ? "byte[" + bytes.length + "]" : String.valueOf(data);
    }
}
