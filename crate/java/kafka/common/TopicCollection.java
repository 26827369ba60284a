package org.apache.kafka.common;

import java.util.*;

public abstract class TopicCollection {
    Collection<String> names;
    private TopicCollection() {}
    public static TopicNameCollection ofTopicNames(Collection<String> names) { return new TopicNameCollection(names); }

    public static class TopicNameCollection extends TopicCollection {
        private TopicNameCollection(Collection<String> names) { this.names = new ArrayList<>(names); }
        public Collection<String> topicNames() { return Collections.unmodifiableCollection(names); }
    }
}
