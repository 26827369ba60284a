// A consumer with a network thread hands most calls to it as events. In an interrupted thread, such a call throws an
// exception that names its event, but still takes effect.
package org.apache.kafka.clients.consumer;

import org.apache.kafka.common.errors.InterruptException;

final class ApplicationEvents {
    /** The event for a command of the Rust consumer, or null. */
    static String of(String command, Object[] arguments, boolean isShare) {
        return switch (command) {
            case "subscribe" -> isShare ? "ShareSubscriptionChangeEvent" : "TopicSubscriptionChangeEvent";
            case "subscribePattern" -> "TopicPatternSubscriptionChangeEvent";
            case "subscribeOnBroker" -> "TopicRe2JPatternSubscriptionChangeEvent";
            case "unsubscribe" -> isShare ? "ShareUnsubscribeEvent" : null;
            case "assign" -> "AssignmentChangeEvent";
            case "seek", "seekWithEpoch" -> "SeekUnvalidatedEvent";
            case "seekToBeginning", "seekToEnd" -> "ResetOffsetEvent";
            case "setPaused" -> (Boolean) arguments[1] ? "PausePartitionsEvent" : "ResumePartitionsEvent";
            case "currentLag" -> "CurrentLagEvent";
            case "committed" -> "FetchCommittedOffsetsEvent";
            case "beginningOffsets", "endOffsets", "offsetsForTimes" -> "ListOffsetsEvent";
            case "topicMetadata" -> arguments[0] == null ? "AllTopicsMetadataEvent" : "TopicMetadataEvent";
            default -> null;
        };
    }

    static InterruptException interrupted(String event) {
        return new InterruptException("Interrupted waiting for results for application event " + event + "{}");
    }
}
