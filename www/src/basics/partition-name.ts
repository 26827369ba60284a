// A partition's name as Kafka writes it, such as `orders-0`.

export function partitionName({ topic, partition }: { topic: string; partition: number }): string {
  return `${topic}-${partition}`;
}
