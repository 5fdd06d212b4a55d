# The linters for the modules beside the main one. lint_modules in setup.sh leaves out code that predates this check.
version: "2"

run:
  allow-parallel-runners: true
  relative-path-mode: wd

linters:
  default: none
  enable: [govet, ineffassign, nolintlint, staticcheck, unused]
  settings:
    staticcheck: {checks: [all, -QF*]}

formatters:
  enable: [gofumpt]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
