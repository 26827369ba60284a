import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.context.annotation.*;
import org.springframework.kafka.annotation.*;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;

/** A group member (see README.md). Arguments: bootstrap, topic, group, protocol. */
@EnableKafka
public class SpringMember {
    static Map<String, Object> config;

    public static void main(String[] args) {
        config = Map.of("bootstrap.servers", args[0], "group.id", args[2], "group.protocol", args[3], "auto.offset.reset", "earliest");
        System.setProperty("topic", args[1]);
        new AnnotationConfigApplicationContext(SpringMember.class).registerShutdownHook();
    }

    @Bean
    static ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
        var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(config, new StringDeserializer(), new StringDeserializer()));
        return factory;
    }

    @KafkaListener(topics = "${topic}")
    public void listen(String value) {
        System.out.println(value);
    }
}
