package org.apache.kafka.common.header.internals;

import java.util.*;
import org.apache.kafka.common.header.*;

public class RecordHeaders implements Headers {
    private final List<Header> headers = new ArrayList<>();
    private boolean isReadOnly;

    public RecordHeaders() {}
    public RecordHeaders(Header[] given) { if (given != null) for (Header header : given) add(header); }
    public RecordHeaders(Iterable<Header> given) { if (given != null) for (Header header : given) add(header); }
    public Headers add(Header header) throws IllegalStateException {
        Objects.requireNonNull(header, "Header cannot be null.");
        checkWritable();
        headers.add(header);
        return this;
    }
    public Headers add(String key, byte[] value) throws IllegalStateException {
        return add(new RecordHeader(key, value));
    }
    public Headers remove(String key) throws IllegalStateException {
        checkWritable();
        headers.removeAll(named(key));
        return this;
    }
    public Header lastHeader(String key) {
        List<Header> named = named(key);
        return named.isEmpty() ? null : named.get(named.size() - 1);
    }
    public Iterable<Header> headers(String key) {
        named(key);
        return () -> Collections.unmodifiableList(named(key)).iterator();
    }
    public Iterator<Header> iterator() {
        Iterator<Header> all = headers.iterator();
        return new Iterator<Header>() {
            public boolean hasNext() { return all.hasNext(); }
            public Header next() { return all.next(); }
            public void remove() { checkWritable(); all.remove(); }
        };
    }
    public void setReadOnly() { isReadOnly = true; }
    public boolean isReadOnly() { return isReadOnly; }
    public Header[] toArray() { return headers.toArray(new Header[0]); }
    public int hashCode() { return headers.hashCode(); }
    public boolean equals(Object other) { return other instanceof RecordHeaders it && headers.equals(it.headers); }
    public String toString() { return "RecordHeaders(headers = " + headers + ", isReadOnly = " + isReadOnly + ")"; }

    private void checkWritable() { if (isReadOnly) throw new IllegalStateException("RecordHeaders has been closed."); }
    private List<Header> named(String key) {
        if (key == null) throw new IllegalArgumentException("key cannot be null.");
        List<Header> named = new ArrayList<>(headers);
        named.removeIf(header -> !header.key().equals(key));
        return named;
    }
}
