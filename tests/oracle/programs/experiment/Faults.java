import com.fasterxml.jackson.databind.JsonNode;
import java.io.*;
import java.util.concurrent.TimeUnit;

/**
 * Waits for the times and conditions of an experiment's faults. The parent process injects them: it reads `fault INDEX
 * begins NODE` and `fault INDEX ends NODE`, applies the fault, and replies with `dead NODE` and `serving NODE` on
 * standard input. NODE is −1 for a fault without a node. A {@link JavaClient} applies its own kills.
 */
final class Faults implements Runnable {
    private final int index;
    private final JsonNode begins, harm;

    private Faults(int index, JsonNode fault) {
        this.index = index;
        begins = fault.get("begins");
        harm = fault.get("what").elements().next();
    }

    static void start(JsonNode faults) {
        for (int i = 0; i < faults.size(); i++) if (!faults.get(i).get("what").has("KillClient")) daemon(new Faults(i, faults.get(i)));
        daemon(Faults::listen);
    }

    static void daemon(Runnable what) {
        Thread thread = new Thread(what);
        thread.setDaemon(true);
        thread.start();
    }

    private static void listen() {
        new BufferedReader(new InputStreamReader(System.in)).lines().map(line -> line.split(" ")).forEach(words -> {
            int node = Integer.parseInt(words[1]);
            if (words[0].equals("dead")) Measured.died(node);
            else Measured.serves(node);
        });
    }

    @Override
    public void run() {
        try {
            double at = waitFor(begins, 0);
            JsonNode whom = harm.path("node");
            Object node = whom.has("Expression") ? Expressions.value(whom.get("Expression"), null) : (Object) whom.path("Node").asLong(-1);
            System.out.println("fault " + index + " begins " + node);
            JsonNode restart = harm.path("restart");
            JsonNode ends = harm.has("ends") ? harm.get("ends") : restart.path("when");
            if (ends.isMissingNode()) return;
            waitFor(ends, at);
            System.out.println("fault " + index + " ends " + node);
        } catch (Exception e) {
            new IllegalStateException("fault " + index, e).printStackTrace();
            System.exit(1);
        }
    }

    /** Returns the time at which the wait ends. `At` counts from t = 0, `After` from `since`. */
    static double waitFor(JsonNode when, double since) throws Exception {
        if (when.has("Once")) {
            while (!Expressions.holds(when.get("Once"), null)) Thread.sleep(2);
            return Measured.now();
        }
        double at = when.has("At") ? when.get("At").asDouble() / 1000 : since + when.get("After").asDouble() / 1000;
        TimeUnit.MICROSECONDS.sleep(Math.max(0, (long) ((at - Measured.now()) * 1000)));
        return at;
    }
}
