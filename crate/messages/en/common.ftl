list-separator = ,{" "}
with-detail = { $subject }: { $detail }
did-you-mean = { $message } (did you mean `{ $nearest }`?)

## What an experiment or a cluster does not have

no-such-client = there is no client `{ $name }`
no-such-topic = there is no topic `{ $name }`
no-such-node = there is no node { $id }

## Pasted characters. Each is the object of "has", with the remedy.

pasted-invisible = the invisible character { $code }, probably from pasting; delete it
pasted-space = the space { $code }, probably from pasting; type an ASCII space
pasted-dash = the dash `{ $dash }` ({ $code }), probably from pasting; type `-` or `--`
pasted-punctuation = `{ $found }` ({ $code }); type `{ $ascii }`
pasted-entity = the HTML entity `{ $entity }`, probably from pasting; type `{ $meaning }`
pasted-code-fence = a Markdown code fence; delete the lines with ```
pasted-quotes = quotes ({ $quote }, { $code }) that become part of the value; delete them
pasted-markdown-escape = the Markdown escape `\_`; type `_`
pasted-in-argument = note: the argument { $name } has { $pasted }
