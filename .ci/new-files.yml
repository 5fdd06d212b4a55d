# Further linters for new files. .ci/new-files selects the files.
version: "2"

run:
  allow-parallel-runners: true
  relative-path-mode: wd

linters:
  default: none
  enable: [errcheck, ineffassign]
  exclusions:
    presets: [std-error-handling] # Close, Fprintf and the like

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
