# Copy this file to .github/workflows/ in your repository. It expects the test's module in locktest/, whose go.mod names
# your clone of picklock by its git URL, as in the lock tutorial.
# Every change runs the default seeds. Every night runs fresh seeds for about half an hour.
name: picklock

on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

env:
  # For a private clone, set this repository variable to its host and owner, such as github.com/team, and the secret
  # PICKLOCK_GIT_TOKEN to a token that can read it.
  GOPRIVATE: ${{ vars.GOPRIVATE }}

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 90 # more than the limits of the steps together, so that reports are still uploaded
    defaults:
      run:
        shell: bash
        working-directory: locktest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: locktest/go.mod
          cache-dependency-path: locktest/go.sum
      - name: Download picklock
        if: env.GOPRIVATE != ''
        timeout-minutes: 5
        env: # only this step has the token
          GIT_CONFIG_COUNT: 1
          GIT_CONFIG_KEY_0: url.https://oauth2:${{ secrets.PICKLOCK_GIT_TOKEN }}@${{ vars.GOPRIVATE }}/.insteadOf
          GIT_CONFIG_VALUE_0: https://${{ vars.GOPRIVATE }}/
        run: go mod download
      - name: Tests
        timeout-minutes: 20
        env:
          PICKLOCK_RESULT_FORMAT: github
          # Optional: a repository variable such as 2m. Each test then runs further seeds until that time has passed.
          PICKLOCK_BUDGET: ${{ vars.PICKLOCK_BUDGET }}
        run: go test ./... -count=1 -timeout 18m
      # A budget always starts with the same seeds. These rounds take fresh ones, and share the time among all locks.
      - name: Search
        if: github.event_name == 'schedule'
        timeout-minutes: 60
        env:
          PACKAGES: ./... # narrow this to the packages that call picklock.Test, with spaces between them
          SEARCH_SECONDS: 1800
        run: |
          first=$((GITHUB_RUN_NUMBER * 1000000)) # differs every night, and repeats when a job is rerun
          read -ra packages <<<"$PACKAGES"
          while ((SECONDS < SEARCH_SECONDS)); do
            PICKLOCK_SEED="$first-$((first + 49))" go test "${packages[@]}" -count=1 -timeout 25m
            first=$((first + 50))
          done
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: picklock-out
          path: locktest/**/picklock-out
