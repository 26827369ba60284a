/** An exception of Kafka's Java client. `name` is its class, such as `TopicExistsException`. */
export class KafkaError extends Error {
  constructor(name: string, message: string, cause?: KafkaError) {
    super(message, cause && { cause });
    this.name = name;
  }
}
