import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;

/**
 * Evaluates the expressions that programs and faults wait for (crate/src/experiment/expression.rs), limited to those
 * that are known during a run. A value that has not been measured is null, and so is anything computed from it.
 */
final class Expressions {
    /** Runs a cluster query and returns one field of the result. */
    interface Asked {
        Object field(JsonNode question, String field) throws Exception;
    }

    static boolean holds(JsonNode expr, Asked asked) throws Exception {
        return Boolean.TRUE.equals(value(expr, asked));
    }

    static Object value(JsonNode expr, Asked asked) throws Exception {
        String kind = expr.fieldNames().next();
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
            case "Kept":
                return Measured.kept(of.get(0).asText(), snake(of.get(1).asText()));
            case "Asked":
                return asked.field(of.get(0), snake(of.get(1).asText()));
            case "DeadAt", "ServingAt":
                if (!(value(of, asked) instanceof Long node)) return null;
                return ms(kind.equals("DeadAt") ? Measured.deadAt(node.intValue()) : Measured.servingAt(node.intValue()));
            case "Not":
                return value(of, asked) instanceof Boolean truth ? !truth : null;
            case "Binary":
                return binary(of.get(0).asText(), value(of.get(1), asked), value(of.get(2), asked));
            case "Call":
                return call(of.get(0).asText(), value(of.get(1).get(0), asked));
            default:
                throw new IllegalArgumentException("no condition that is recorded can speak of " + kind);
        }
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
    private static Object call(String function, Object argument) {
        if (!(argument instanceof List<?> list)) return null;
        if (function.equals("Count")) return (long) list.size();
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
