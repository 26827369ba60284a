package example;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

@SpringBootApplication
public class Billing {
    private final Set<String> billed = ConcurrentHashMap.newKeySet();

    @KafkaListener(topics = "orders")
    void bill(String order) {
        billed.add(order);
    }

    boolean isBilled(String order) {
        return billed.contains(order);
    }
}
