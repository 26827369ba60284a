import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Evaluates the expressions that programs and faults wait for (crate/src/simulator/script/expression.rs), limited to those
 * that are known during a run. A value that has not been measured is null, and so is anything computed from it.
 */
final class Expressions {
    /** `program` runs cluster queries and has the current record. A fault's condition has none. */
    static boolean holds(JsonNode expr, Program program) throws Exception {
        return Boolean.TRUE.equals(value(expr, program));
    }

    static Object value(JsonNode expr, Program program) throws Exception {
        String kind = Program.variant(expr);
        JsonNode of = expr.get(kind);
        switch (kind) {
            case "Value":
                return literal(of);
            case "Reached":
                return Measured.reachedAt(of.asText()) != null;
            case "ReachedAt":
                return ms(Measured.reachedAt(of.asText()));
            case "Ended":
                return ms(Measured.endedAt(of.asText()));
            case "Fate":
                return Measured.hasComeTo(of.get(0).asText(), of.get(1).asText(), of.get(2).asLong());
            case "Counter":
                return Measured.counter(of.asText());
            case "Rows":
                return (long) Measured.table(of.asText()).size();
            case "Texts":
                if (!of.asText().equals("Printed")) throw new IllegalArgumentException("no condition that is recorded can read " + of);
                return Measured.printed();
            case "Kept":
                return Measured.kept(of.get(0).asText(), snake(of.get(1).asText()));
            case "Asked":
                return program.ask(of.get(0), snake(of.get(1).asText()));
            case "Record":
                return recordField(program.record(), of);
            case "Null":
                return null;
            case "Joined":
                var text = new StringBuilder();
                for (JsonNode part : of) text.append(Objects.toString(value(part, program), ""));
                return text.toString();
            case "DeadAt", "ServingAt":
                if (!(value(of, program) instanceof Long node)) return null;
                return ms(kind.equals("DeadAt") ? Measured.deadAt(node.intValue()) : Measured.servingAt(node.intValue()));
            case "Not":
                return value(of, program) instanceof Boolean truth ? !truth : null;
            case "Binary":
                String operator = of.get(0).asText();
                Object left = value(of.get(1), program), right = value(of.get(2), program);
                if (List.of("Equal", "NotEqual").contains(operator) && (isNullable(of.get(1)) || isNullable(of.get(2))))
                    return Objects.equals(left, right) == operator.equals("Equal");
                return binary(operator, left, right);
            case "Call":
                return call(of.get(0).asText(), value(of.at("/1/0"), program), of.get(1).has(1) ? value(of.at("/1/1"), program) : null);
            default:
                throw new IllegalArgumentException("no condition that is recorded can speak of " + kind);
        }
    }

    /** Whether null is a value of this expression, and does not mean "not measured". */
    private static boolean isNullable(JsonNode expr) {
        return expr.asText().equals("Null") || expr.has("Record") && List.of("Key", "Value", "Header").contains(Program.variant(expr.get("Record")));
    }

    /** The value of the last header of this name. Null if that is null, or if there is none. */
    static String header(ConsumerRecord<String, String> record, String name) {
        var header = record.headers().lastHeader(name);
        return header == null || header.value() == null ? null : new String(header.value(), StandardCharsets.UTF_8);
    }

    private static Object recordField(ConsumerRecord<String, String> record, JsonNode field) {
        return switch (Program.variant(field)) {
            case "Key" -> record.key();
            case "Value" -> record.value();
            case "Topic" -> record.topic();
            case "Partition" -> (long) record.partition();
            case "Offset" -> record.offset();
            case "DeliveryCount" -> (long) record.deliveryCount().orElseThrow();
            case "Header" -> header(record, field.get("Header").asText());
            default -> throw new IllegalArgumentException("the recorder does not know the record field " + field);
        };
    }

    private static Object literal(JsonNode value) {
        String kind = value.fieldNames().next();
        JsonNode of = value.get(kind);
        return switch (kind) {
            case "Int" -> of.asLong();
            case "Bool" -> of.asBoolean();
            case "Text" -> of.asText();
            default -> {
                List<Object> list = new ArrayList<>();
                of.forEach(one -> list.add(one.isTextual() ? one.asText() : (Object) one.asLong()));
                yield list;
            }
        };
    }

    private static Object binary(String operator, Object left, Object right) {
        if (operator.equals("And") && (Boolean.FALSE.equals(left) || Boolean.FALSE.equals(right))) return false;
        if (operator.equals("Or") && (Boolean.TRUE.equals(left) || Boolean.TRUE.equals(right))) return true;
        if (left == null || right == null) return null;
        return switch (operator) {
            case "And", "Or" -> operator.equals("And");
            case "Equal" -> left.equals(right);
            case "NotEqual" -> !left.equals(right);
            case "Less" -> (Long) left < (Long) right;
            case "LessOrEqual" -> (Long) left <= (Long) right;
            case "Greater" -> (Long) left > (Long) right;
            case "GreaterOrEqual" -> (Long) left >= (Long) right;
            case "Add" -> (Long) left + (Long) right;
            case "Subtract" -> (Long) left - (Long) right;
            default -> throw new IllegalArgumentException("no condition that is recorded can compute " + operator);
        };
    }

    @SuppressWarnings("unchecked")
    private static Object call(String function, Object argument, Object second) {
        if (!(argument instanceof List<?> list)) return null;
        if (function.equals("Count")) return (long) list.size();
        if (function.equals("Sum")) return ((List<Long>) list).stream().mapToLong(Long::longValue).sum();
        if (function.equals("StartingWith") && second instanceof String prefix)
            return ((List<String>) list).stream().filter(text -> text.startsWith(prefix)).map(text -> text.substring(prefix.length())).toList();
        if (list.isEmpty()) return null;
        return switch (function) {
            case "First" -> list.get(0);
            case "Last" -> list.get(list.size() - 1);
            case "Min" -> Collections.min((List<Long>) list);
            case "Max" -> Collections.max((List<Long>) list);
            default -> throw new IllegalArgumentException("no condition that is recorded can call " + function);
        };
    }

    private static Long ms(Double at) {
        return at == null ? null : (Long) at.longValue();
    }

    /** `LeaderEpoch` is `leader_epoch`. */
    static String snake(String name) {
        return name.replaceAll("(?<=.)([A-Z])", "_$1").toLowerCase(Locale.ROOT);
    }
}
