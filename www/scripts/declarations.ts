// Emits the npm package's type declarations: those of its entry points, and of the modules that they import.
import { readFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import ts from "typescript";

import { writeFile } from "./write-file.js";

/**
 * Emits the declarations of `entries`, which are TypeScript files in `www`. The output mirrors that directory. Its
 * files are CommonJS, which both kinds of module can import, and each entry also gets a .d.mts file that re-exports it.
 */
export function emitDeclarations(www: string, entries: string[], output: string): void {
  const { config } = ts.readConfigFile(join(www, "tsconfig.json"), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, www);
  // `npm run typecheck` reports type errors.
  const emit = { noEmit: false, noCheck: true, declaration: true, emitDeclarationOnly: true, stripInternal: true };
  const program = ts.createProgram(entries, { ...options, ...emit });

  const declarationOf = (file: string): string => {
    if (file.endsWith(".d.ts")) return readFileSync(file, "utf8");
    let text = "";
    const { diagnostics } = program.emit(program.getSourceFile(file), (_, emitted) => (text = emitted));

    const messages = diagnostics.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, "\n"));
    if (messages.length > 0) throw new Error(`${file}: ${messages.join("\n")}`);
    return text;
  };

  const destinationOf = (file: string, extension: string): string =>
    join(output, relative(www, file).replace(/(\.d)?\.ts$/, extension));

  // The loop also visits the files that it adds.
  const files = new Set(entries);
  for (const file of files) {
    const text = declarationOf(file);
    const destination = destinationOf(file, ".d.ts");
    writeFile(destination, text);
    for (const { fileName } of ts.preProcessFile(text).importedFiles) {
      const { resolvedModule } = ts.resolveModuleName(fileName, file, options, ts.sys);
      if (resolvedModule && !resolvedModule.isExternalLibraryImport)
        files.add(resolve(resolvedModule.resolvedFileName));
    }
  }

  writeFile(join(output, "package.json"), '{ "type": "commonjs" }\n');
  for (const entry of entries)
    writeFile(destinationOf(entry, ".d.mts"), `export * from "./${basename(destinationOf(entry, ".js"))}";\n`);
}
