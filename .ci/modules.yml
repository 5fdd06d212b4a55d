# The linters for the modules beside the main one. Code that predates this check stays outside it.
version: "2"

run:
  allow-parallel-runners: true

linters:
  default: none
  enable: [govet, ineffassign, nolintlint, staticcheck, unused]
  settings:
    staticcheck: {checks: [all, -QF*]}

formatters:
  enable: [gofumpt]

issues:
  new-from-rev: f77446a
  max-issues-per-linter: 0
  max-same-issues: 0
