package java.util.concurrent;

import java.util.*;

public interface ConcurrentMap<K, V> extends Map<K, V> {}
