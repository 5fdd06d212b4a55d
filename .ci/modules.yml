# The linters for the modules beside the main one. Code that predates this check stays outside it.
version: "2"

run:
  allow-parallel-runners: true

linters:
  default: none
  enable: [govet, ineffassign, nolintlint, staticcheck, unused]
  settings:
    staticcheck: {checks: [all, -QF*]}
  exclusions:
    # These predate the check too. Their module has moved, which a diff within the module does not show.
    paths: &moved ['internal/dev/lint/(lint_test|main|rules)\.go$']

formatters:
  enable: [gofumpt]
  exclusions:
    paths: *moved

issues:
  new-from-rev: f77446a
  max-issues-per-linter: 0
  max-same-issues: 0
