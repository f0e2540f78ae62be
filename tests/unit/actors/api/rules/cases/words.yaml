# Texts that many rows expect: a row writes {NAME}.
label: >-
  a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must
  start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for
  validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')
subdomain: >-
  a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and
  must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is
  '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')
namepart: >-
  name part must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an
  alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is
  '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')
value: >-
  a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and
  must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345',
  regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')
key: >-
  a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or
  'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')
percent: >-
  a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%',
  regex used for validation is '[0-9]+%')
ip: must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)
cidr: must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)
port: must be between 1 and 65535, inclusive
id: must be between 0 and 2147483647, inclusive
mode: must be a number between 0 and 0777 (octal), both inclusive
least0: must be greater than or equal to 0
fixed: field is immutable
sysctl: >-
  must have at most 253 characters and match regex
  ([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?
