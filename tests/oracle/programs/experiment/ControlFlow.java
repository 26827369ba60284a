import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;

/** The blocks that a program is in. Methods that return an int return the index of the next step. */
final class ControlFlow {
    private static final Set<String> LOOPS = Set.of("Repeat", "RepeatUntil", "ForEachRecord");

    private static final class Block {
        String kind;
        JsonNode arguments;
        int head, end;
        long iteration;
    }

    private final Program program;
    /** Innermost first. */
    private final Deque<Block> open = new ArrayDeque<>();

    ControlFlow(Program program) {
        this.program = program;
    }

    long iteration() {
        return innermost(LOOPS).map(block -> block.iteration).orElse(0L);
    }

    Optional<Integer> recordIndex() {
        return innermost(Set.of("ForEachRecord")).map(block -> (int) block.iteration);
    }

    int enter(int head) throws Exception {
        Block block = push(head);
        return runs(block) ? head + 1 : open.pop().end + 1;
    }

    int end() throws Exception {
        Block block = open.peek();
        block.iteration++;
        if (!LOOPS.contains(block.kind) || !runs(block)) return skipElse(open.pop().end + 1);
        Program.sleep(block.arguments.path("every").asLong());
        return block.head + 1;
    }

    /** After one branch of an `if`, the others do not run. */
    private int skipElse(int at) {
        JsonNode next = program.steps.path(at).path("what").path("Else");
        return next.isMissingNode() ? at : skipElse(next.get("end").asInt() + 1);
    }

    /** Enters the innermost `catch`, or throws the exception again. */
    int handle(Exception error) throws Exception {
        int head = jump(innermost(Set.of("Try")).orElseThrow(() -> error).end + 1);
        return push(head).head + 1;
    }

    /** Skips to the next `restart` in this block or an enclosing one, or to the end. */
    int skipToRestart(int at) {
        for (; at < program.steps.size(); at++) {
            JsonNode what = program.steps.get(at).get("what");
            if (what.has("Restart")) break;
            at = what.path(Program.variant(what)).path("end").asInt(at);
        }
        return jump(at);
    }

    private int jump(int target) {
        open.removeIf(block -> block.end < target);
        return target;
    }

    private Block push(int head) {
        JsonNode what = program.steps.get(head).get("what");
        Block block = new Block();
        block.kind = Program.variant(what);
        block.arguments = what.get(block.kind);
        block.head = head;
        block.end = block.arguments.get("end").asInt();
        open.push(block);
        return block;
    }

    private boolean runs(Block block) throws Exception {
        return switch (block.kind) {
            case "Repeat" -> block.iteration < block.arguments.get("times").asLong();
            case "ForEachRecord" -> block.iteration < program.records.size();
            case "RepeatUntil" -> !Expressions.holds(block.arguments.get("condition"), program);
            case "If", "Else" -> !block.arguments.hasNonNull("condition") || Expressions.holds(block.arguments.get("condition"), program);
            default -> block.kind.equals("Try");
        };
    }

    private Optional<Block> innermost(Set<String> kinds) {
        return open.stream().filter(block -> kinds.contains(block.kind)).findFirst();
    }
}
