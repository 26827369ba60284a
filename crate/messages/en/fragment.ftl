## Errors in a listing, and their corrections

fragment-unknown-variable = cannot find the variable `{ $name }`
fragment-unknown-method = cannot find the method `{ $name }`
fragment-declare = { $missing }: declare it, for example as `{ $code }`
fragment-declare-there = { $missing }: declare it in that listing
fragment-out-of-scope = { $missing } here: move its declaration before this line and out of its block, or make it a `static` field
fragment-add-declarations = { $count ->
    [one] Add this declaration
   *[other] Add these { $count } declarations
}
fragment-add-imports = Add the missing imports
fragment-change-to = Change it to `{ $code }`
fragment-copied = { $message }. This looks copied from a page: remove its line numbers, code fences, HTML entities and non-ASCII punctuation
fragment-repair = Clean up the pasted text
fragment-test-assert = steplog's Java interpreter does not run `assert` statements, so this test could not fail: use `assertTrue`
fragment-test-and-main = it has both a `main` and `@Test` methods: remove the one that should not run
fragment-test-arguments = steplog's Java interpreter does not support arguments of `@Test`: remove them, and use `assertThrows` for an expected exception

## Beside its output

fragment-ellipsis = It runs without the code that `...` stands for (line { $lines }).
fragment-cut-off = It ends inside a block, so its last closing braces were added.
fragment-late-setting = The supplied `{ $client }` is created before line { $line } changes `{ $variable }`, so it lacks that setting. Move the settings to the top, outside any block, or create the client yourself.
fragment-other-props = `props` has the customary settings, not those of an earlier listing. To use those, copy them here.
fragment-supplied = { $file } does not declare `{ $name }`, so it gets: { $code }
fragment-setting = { $key } = { $value } (default: { $default })
fragment-invalid-settings = A { $client } with these settings would throw { $exception }
fragment-no-default = none
fragment-unknown-key = no client of Kafka 4.3 has this key
fragment-demo-plugin = Send a few records through `{ $name }`
fragment-demo-method = Call `{ $name }()`
