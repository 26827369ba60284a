package org.apache.kafka.clients.admin;

public class DescribeConfigsOptions extends AbstractOptions<DescribeConfigsOptions> {
    public DescribeConfigsOptions includeSynonyms(boolean value) { return only(false, value, "includeSynonyms"); }
    public boolean includeSynonyms() { return false; }
    public DescribeConfigsOptions includeDocumentation(boolean value) {
        return only(false, value, "includeDocumentation");
    }
    public boolean includeDocumentation() { return false; }
}
