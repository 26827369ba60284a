import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.common.serialization.*;
import org.springframework.context.annotation.*;
import org.springframework.kafka.annotation.*;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.*;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.transaction.*;

/**
 * A transactional pipeline (see README.md) whose transactions the listener container manages. Arguments: bootstrap, input,
 * output, group, transactional id, protocol.
 */
@EnableKafka
public class SpringPipeline {
    static final BlockingQueue<String> commands = new LinkedBlockingQueue<>();
    static Map<String, Object> consumerConfig;
    static KafkaTemplate<String, String> template;

    public static void main(String[] args) {
        consumerConfig = Map.of("bootstrap.servers", args[0], "group.id", args[3], "group.protocol", args[5],
            "auto.offset.reset", "earliest", "isolation.level", "read_committed");
        var producers = new DefaultKafkaProducerFactory<>(Map.of("bootstrap.servers", args[0]), new StringSerializer(), new StringSerializer());
        // Spring appends the producer's number, 0, to the prefix.
        producers.setTransactionIdPrefix(args[4].replaceFirst("0$", ""));
        template = new KafkaTemplate<>(producers);
        template.setDefaultTopic(args[2]);
        System.setProperty("topic", args[1]);
        try (var context = new AnnotationConfigApplicationContext(SpringPipeline.class)) {
            new Scanner(System.in).forEachRemaining(commands::add);
            commands.add("close");
        }
    }

    @Bean
    static ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var transactions = new KafkaTransactionManager<>(template.getProducerFactory());
        transactions.addListener(new TransactionExecutionListener() {
            public void afterCommit(TransactionExecution transaction, Throwable failure) { report(failure); }
            public void afterRollback(TransactionExecution transaction, Throwable failure) { report(failure); }
        });
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(consumerConfig, new StringDeserializer(), new StringDeserializer()));
        factory.getContainerProperties().setKafkaAwareTransactionManager(transactions);
        return factory;
    }

    static void report(Throwable failure) {
        if (failure != null) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        System.out.println("ok");
    }

    @KafkaListener(topics = "${topic}")
    public void listen(String value) throws Exception {
        if (!commands.take().equals("copy")) {
            commands.add("close"); // The container may redeliver the record before it stops.
            throw new CancellationException("closing");
        }
        template.sendDefault(value).get();
        System.out.println("ok");
        if (!commands.take().equals("commit")) throw new CancellationException("abort requested");
    }
}
