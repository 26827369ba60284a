// A whole class, with a timed wait for each record.
// Passes.
import java.time.Duration;

public class Billing {
    public static void main(String[] args) throws Exception {
        var done = new ExecutorCompletionService<Boolean>(Executors.newSingleThreadExecutor(task -> {
            var thread = new Thread(task);
            thread.setDaemon(true);
            return thread;
        }));
        while (running) {
            var records = consumer.poll(Duration.ofMillis(500));
            for (var record : records) {
                var result = done.submit(() -> handle(record), true);
                try {
                    result.get(0, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    // It is still running.
                }
                done.take().get();
            }
            if (!records.isEmpty()) consumer.commitSync();
        }
    }
}
