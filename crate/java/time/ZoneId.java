// Only the zones that have one offset. The default zone is UTC.
package java.time;

import java.util.Map;

public class ZoneId {
    private final String id;
    final int offset; // in seconds

    ZoneId(String id, int offset) { this.id = id != null ? id : offsetId(offset); this.offset = offset; }
    public static ZoneId systemDefault() { return of("UTC"); }
    public static ZoneId of(String id) {
        if (id.equals("UTC") || id.equals("GMT")) return new ZoneId(id, 0);
        if (id.equals("Asia/Shanghai")) return new ZoneId(id, 8 * 3600);
        if (!id.matches("(UTC|GMT)[+-].*")) return ZoneOffset.of(id);
        ZoneOffset offset = ZoneOffset.of(id.substring(3));
        return new ZoneId(id.substring(0, 3) + offset.getId().replace("Z", ""), offset.offset);
    }
    public static ZoneId of(String id, Map<String, String> aliases) { return of(aliases.getOrDefault(id, id)); }
    String offsetId() { return offsetId(offset); }
    private static String offsetId(int offset) {
        int minutes = Math.abs(offset) / 60;
        return offset == 0 ? "Z" : String.format("%s%02d:%02d", offset < 0 ? "-" : "+", minutes / 60, minutes % 60);
    }
    public String getId() { return id; }
    public boolean equals(Object other) { return other instanceof ZoneId it && id.equals(it.id); }
    public int hashCode() { return this instanceof ZoneOffset ? offset : id.hashCode(); }
    public String toString() { return id; }
}
