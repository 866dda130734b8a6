# DeprecatedOrUnsafeBufferHandling is off because it asks for the functions of C11 Annex K (memcpy_s and others), which glibc does not have.
Checks: >
  -*,
  bugprone-*,
  cert-*,
  clang-analyzer-*,
  clang-diagnostic-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling
WarningsAsErrors: '*'
CheckOptions:
  # The C library asks programs to define this name. The three checks are aliases of each other.
  - { key: bugprone-reserved-identifier.AllowedIdentifiers, value: _GNU_SOURCE }
  - { key: cert-dcl37-c.AllowedIdentifiers, value: _GNU_SOURCE }
  - { key: cert-dcl51-cpp.AllowedIdentifiers, value: _GNU_SOURCE }
