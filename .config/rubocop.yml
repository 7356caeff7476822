AllCops:
  TargetRubyVersion: 3.1
  NewCops: enable
  SuggestExtensions: false

# The width of the other languages in this repository.
Layout/LineLength:
  Max: 140

Style/FrozenStringLiteralComment:
  Enabled: false

# The example is one short file, in which each method shows a complete recipe.
Metrics/AbcSize:
  Max: 20

Metrics/MethodLength:
  Max: 12
