server-config-unknown = Unknown configuration { $key }.
server-config-misspelt = Unknown configuration { $key }. The nearest valid key is { $nearest }.
server-config-unsupported = Not supported yet: { $text }
