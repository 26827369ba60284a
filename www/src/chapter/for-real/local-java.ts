// Makes the clients of a Java program connect to the cluster on localhost.
//
// An address can come from a constant, an argument or a file, and a record can look like one. So no string is replaced.
// Instead, each client gets its settings through a class that overrides `bootstrap.servers` when the program runs.

import type { Engine } from "../../engine/index.js";
import type { TextFile } from "../listing-files.js";
import { ADDRESS } from "../plan/cluster-file.js";

export type JavaParser = Pick<Engine, "withClientSettingsThrough">;

/** The class has a package, because a listing in a package cannot use a class that has none. */
const METHOD = "forreal.LocalCluster.settings";

const LOCAL_CLUSTER: TextFile = {
  name: "LocalCluster.java",
  text: `package forreal;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/** Points a client at the temporary cluster, whatever address its settings have. */
public final class LocalCluster {
    private static final String ADDRESS = "${ADDRESS}";

    public static Properties settings(Properties given) {
        var local = (Properties) given.clone();
        local.put("bootstrap.servers", ADDRESS);
        return local;
    }

    public static Map<String, Object> settings(Map<String, ?> given) {
        var local = new HashMap<String, Object>(given);
        local.put("bootstrap.servers", ADDRESS);
        return local;
    }

    /** A class of the program's own may have the name of a client, and take other arguments. */
    public static <T> T settings(T other) {
        return other;
    }
}
`,
};

/** The files for the local cluster. Undefined if one of them may create a client that keeps its own address. */
export function localFiles(parser: JavaParser, written: TextFile[]): TextFile[] | undefined {
  const files: TextFile[] = [];
  for (const file of written) {
    const text = parser.withClientSettingsThrough(file.text, METHOD);
    if (text === undefined) return undefined;
    files.push({ name: file.name, text });
  }

  const hasClient = files.some(({ text }, index) => text !== written[index]?.text);
  return hasClient ? [...files, LOCAL_CLUSTER] : files;
}
