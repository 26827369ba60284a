package example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import steplog.SteplogCluster;

@SpringBootTest
class BillingTest {
    @RegisterExtension
    static final SteplogCluster kafka = new SteplogCluster(1, "--topic=orders:1");

    @DynamicPropertySource
    static void useCluster(DynamicPropertyRegistry registry) {
        registry.add("spring.kafka.bootstrap-servers", kafka::bootstrapServers);
    }

    @Autowired
    KafkaTemplate<String, String> template;

    @Autowired
    Billing billing;

    @Test
    void anOrderIsBilledAlthoughItsResponseIsLost() throws Exception {
        kafka.command("inject cut-after api=Produce topic=orders");
        String order = UUID.randomUUID().toString();
        template.send("orders", order).get();
        await().atMost(60, SECONDS).until(() -> billing.isBilled(order));
    }
}
