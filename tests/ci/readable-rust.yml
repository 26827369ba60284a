# ast-grep's rules for Rust, which clippy lacks. eslint.config.mjs has those for TypeScript.
id: packed-declaration
language: rust
severity: error
message: Give each name a `let` of its own.
rule:
  kind: let_declaration
  all:
    - has: { field: pattern, any: [{ kind: tuple_pattern }, { kind: slice_pattern }] }
    - has: { field: value, any: [{ kind: tuple_expression }, { kind: array_expression }] }
    # With `else`, it matches several values at once.
    - not: { has: { field: alternative, kind: block } }
---
id: packed-assignment
language: rust
severity: error
message: Give each assignment a statement of its own.
rule:
  kind: assignment_expression
  all:
    - has: { field: left, kind: tuple_expression }
    - has: { field: right, kind: tuple_expression }
---
id: disguised-condition
language: rust
severity: error
message: Write this condition as an `if`.
rule:
  any:
    # A predicate that ignores its argument, as in `.filter(|_| condition)`.
    - kind: closure_expression
      has: { field: parameters, regex: '^\|&?_\w*(: [^,|]+)?\|$' }
      inside:
        kind: arguments
        inside: { has: { field: function, regex: '\b(filter|take_if|is_some_and|is_ok_and)$' } }
    - pattern: $CONDITION.then($VALUE);
    - pattern: $CONDITION.then_some($VALUE).unwrap_or($DEFAULT)
    - pattern: $LIST.extend($CONDITION.then($VALUE))
    - pattern: $LIST.extend($CONDITION.then_some($VALUE))
    - pattern: $ITEMS.chain($CONDITION.then($VALUE))
    - pattern: $ITEMS.chain($CONDITION.then_some($VALUE))
    - pattern: $CONDITION.then($VALUE).flatten()
    - pattern: $CONDITION.then_some($VALUE).flatten()
    - pattern: $CONDITION.then($VALUE).transpose()
    - pattern: $CONDITION.then($VALUE).ok_or($ERROR)
    - pattern: $CONDITION.then($VALUE).ok_or_else($ERROR)
    - pattern: $CONDITION.then_some($VALUE).ok_or($ERROR)
    - pattern: $CONDITION.then_some($VALUE).ok_or_else($ERROR)
    - pattern: $CONDITION.then_some(())
---
id: disguised-argument
language: rust
severity: error
message: Give the choice a type or a function of its own. Where the signature is fixed, write `/* name */ true`.
rule:
  kind: let_declaration
  has: { field: value, kind: boolean_literal }
  not: { has: { kind: mutable_specifier } }
