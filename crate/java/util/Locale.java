// The only locales are those that format numbers and change case alike.
package java.util;

public final class Locale {
    public static final Locale ROOT = new Locale(""), ENGLISH = new Locale("en"), US = new Locale("en_US"),
        UK = new Locale("en_GB"), CHINESE = new Locale("zh"), CHINA = new Locale("zh_CN"), SIMPLIFIED_CHINESE = CHINA;
    private final String name;

    private Locale(String name) { this.name = name; }
    public static Locale getDefault() { return US; }
    /** Of the language, script, country and variant. The script and the variant are empty. */
    public int hashCode() {
        String language = name.isEmpty() ? "" : name.substring(0, 2);
        String country = name.length() > 2 ? name.substring(3) : "";
        return 31 * (31 * 31 * language.hashCode() + country.hashCode());
    }
    public String toString() { return name; }
}
