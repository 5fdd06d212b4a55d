# What stock linters can check of the source. What they cannot, internal/dev/lint does.
version: "2"

run:
  allow-parallel-runners: true

linters:
  default: none
  enable:
    - depguard
    - forbidigo
    - funlen
    - godox
    - gomoddirectives
    - govet
    - lll
    - nolintlint
    - revive
    - staticcheck
    - unused

  settings:
    # Imports go down only: each folder names all that it may import, tests left out.
    depguard:
      rules:
        # Production code: it does not know whether its world is simulated.
        impl:
          files: ["${config-path}/impl/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/impl
            - github.com/picklock-dev/picklock/internal/base/near
            - github.com/picklock-dev/picklock/internal/base/quantity
            - github.com/picklock-dev/picklock/internal/base/zkreplies
            - github.com/go-zookeeper/zk
            - github.com/jonboulle/clockwork
            - github.com/redis/go-redis/v9
            - golang.org/x/sys/unix
        # Judges any history, also one that was recorded elsewhere.
        checker:
          files:
            - "${config-path}/checker/**"
            - "!${config-path}/checker/{anomaly,explain,facts,foreign,measure}/**"
            - "!$test"
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker$
            - github.com/picklock-dev/picklock/checker/explain/evidence
            - github.com/picklock-dev/picklock/checker/explain/ledger
            - github.com/picklock-dev/picklock/checker/facts
            - github.com/picklock-dev/picklock/checker/findings
            - github.com/picklock-dev/picklock/checker/history
            - github.com/picklock-dev/picklock/checker/internal
            - github.com/picklock-dev/picklock/checker/linearizability
            - github.com/picklock-dev/picklock/checker/measure
            - github.com/picklock-dev/picklock/checker/mechanism
            - github.com/picklock-dev/picklock/checker/porcupinepage
            - github.com/picklock-dev/picklock/checker/property
            - github.com/picklock-dev/picklock/checker/timeline
            - github.com/picklock-dev/picklock/internal/base
            - github.com/anishathalye/porcupine
            - github.com/picklock-dev/picklock/faults/faultkind
        # Has the facts, and knows no property.
        timeline:
          files: ["${config-path}/checker/timeline/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker/facts
            - github.com/picklock-dev/picklock/checker/history
            - github.com/picklock-dev/picklock/checker/internal/threshold
        # What every rule starts from.
        facts:
          files:
            - "${config-path}/checker/facts/**"
            - "!$test"
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker/facts
            - github.com/picklock-dev/picklock/checker/history
            - github.com/picklock-dev/picklock/faults/faultkind
        # A table without imports, so that the checker can read it too.
        faultkind:
          files:
            - "${config-path}/faults/faultkind/**"
            - "!$test"
          list-mode: strict
          allow:
            - $gostd
        # Reads other tools' histories, and words the second opinion as verdicts.
        foreign:
          files:
            - "${config-path}/checker/foreign/**"
            - "${config-path}/checker/anomaly/verdict/**"
            - "!$test"
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker
            - github.com/picklock-dev/picklock/internal/base
        # Has no verdicts, and so may measure overlaps as the table does.
        measure:
          files: ["${config-path}/checker/measure/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker
        # A second opinion on the checker, so it shares only the events of a history.
        anomaly:
          files: ["${config-path}/checker/anomaly/*.go", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker/history
            - github.com/picklock-dev/picklock/checker/internal/bounded
            - github.com/anishathalye/porcupine
        # Knows no lock, no plan of faults and no property.
        sim:
          files: ["${config-path}/sim/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/internal/base/cputime
            - github.com/picklock-dev/picklock/internal/base/lockcode
            - github.com/picklock-dev/picklock/sim
            - github.com/alicebob/miniredis/v2
            - github.com/cespare/xxhash/v2
            - github.com/jonboulle/clockwork
            - github.com/yuin/gopher-lua
            - github.com/zeebo/xxh3
        faults:
          files: ["${config-path}/faults/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/faults
            - github.com/picklock-dev/picklock/internal/base
            - github.com/picklock-dev/picklock/sim
        scenarios:
          files: ["${config-path}/scenarios/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker
            - github.com/picklock-dev/picklock/faults
            - github.com/picklock-dev/picklock/impl
            - github.com/picklock-dev/picklock/internal/base
            - github.com/picklock-dev/picklock/scenarios
            - github.com/picklock-dev/picklock/sim
            - github.com/go-zookeeper/zk
            - github.com/jonboulle/clockwork
            - github.com/redis/go-redis/v9
            - golang.org/x/sys/unix
        reports:
          files: ["${config-path}/reports/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - codeberg.org/go-pdf/fpdf
            - github.com/picklock-dev/picklock/checker
            - github.com/picklock-dev/picklock/faults
            - github.com/picklock-dev/picklock/internal/base
            - github.com/picklock-dev/picklock/reports
            - github.com/yuin/gopher-lua
            - golang.org/x/image
            - gonum.org/v1/plot
        # Below every other package.
        base:
          files: ["${config-path}/internal/base/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/internal/base
            - github.com/goccy/go-yaml
            - golang.org/x/sys
            - golang.org/x/text
        # Reads what a run has recorded, and runs nothing.
        explain:
          files: ["${config-path}/checker/explain/**", "!$test"]
          list-mode: strict
          allow:
            - $gostd
            - github.com/picklock-dev/picklock/checker
            - github.com/picklock-dev/picklock/impl$
            - github.com/picklock-dev/picklock/internal/base
        dev:
          files: ["!$test", "!${config-path}/internal/dev/**"]
          deny:
            - {pkg: github.com/picklock-dev/picklock/internal/dev, desc: "it is for the project's own tests"}
        # Any other directory of internal has no layer, and gets none of the project's packages.
        unlayered:
          files:
            - "${config-path}/internal/**"
            - "!${config-path}/internal/{base,dev,harness}/**"
            - "!$test"
          list-mode: strict
          allow:
            - $gostd
        # Above all but the entry points.
        harness:
          files:
            - "!$test"
            - "!${config-path}/*.go"
            - "!${config-path}/{cmd,examples,internal/harness,queue}/**"
          deny:
            - {pkg: github.com/picklock-dev/picklock/internal/harness, desc: "it is built on scenarios and reports"}
        # Decides and words a result. Whatever has to run for it is run by package gate.
        verdict:
          files: ["${config-path}/internal/harness/{decide,summary}/**", "!$test"]
          deny:
            - {pkg: testing, desc: "every run needs a testing.T, and these packages start none"}
            - {pkg: github.com/picklock-dev/picklock/internal/harness/gate, desc: "it is built on these packages"}
        # The layers below the runner. Each is given what it needs, and none can start a run.
        runner:
          files: ["${config-path}/scenarios/{internal,redisclient}/**", "!$test"]
          deny:
            - {pkg: github.com/picklock-dev/picklock/scenarios/runner, desc: "it is built on these packages"}
        # Each package that sees the types of go-redis compiles about 3,000 methods again.
        go-redis:
          files: ["${config-path}/scenarios/{runner,internal}/**", "!$test"]
          deny:
            - {pkg: github.com/redis/go-redis/v9, desc: "put it behind package redisclient"}
        judge:
          files: ["${config-path}/scenarios/internal/{judge,outcome}/**", "!$test"]
          deny:
            - {pkg: testing, desc: "every run needs a testing.T, and these packages start none"}
            - {pkg: github.com/picklock-dev/picklock/impl, desc: "a recording is judged without its lock"}
            - {pkg: github.com/picklock-dev/picklock/sim/, desc: "a recording is judged without its servers"}
        # What a run and its verdict depend on stays away from the process and from the world outside.
        guarded:
          files:
            - "!$test"
            - "!${config-path}/*.go"
            - "!${config-path}/{cmd,internal,reports/server}/**"
          deny:
            - {pkg: C, desc: "what is not Go has goroutines and clocks of its own"}
            - {pkg: crypto/rand, desc: "it differs from run to run"}
            - {pkg: log$, desc: "what there is to say is an error, a result or a trace"}
            - {pkg: math/rand$, desc: "use math/rand/v2"}
            - {pkg: net/http, desc: "only reports/server serves"}
            - {pkg: os/exec, desc: "a run needs no other program"}
            - {pkg: runtime/debug, desc: "it changes the whole process"}
            - {pkg: testing, desc: "it is for tests, and for the bubble that a world lives in"}
            - {pkg: unsafe, desc: "the layout of memory is no part of a run"}
        # The tests of others import the root package: what it brings with it must be worth it.
        light:
          files:
            - "!$test"
            - "!${config-path}/cmd/**"
            - "!${config-path}/reports/chart/**"
          deny:
            - {pkg: github.com/picklock-dev/picklock/reports/chart, desc: "whoever imports picklock would inherit plotting"}
            - {pkg: golang.org/x/image, desc: "whoever imports picklock would inherit plotting"}
            - {pkg: gonum.org/v1/plot, desc: "whoever imports picklock would inherit plotting"}
            - {pkg: github.com/spf13, desc: "whoever imports picklock would inherit a command line"}

    # Where it is forbidden stands in the exclusions below.
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.(Now|Since|Until|Sleep|After|AfterFunc|NewTimer|NewTicker|Tick)$
          msg: it is the real clock; ask the machine's clock, or leave time to the caller
        - pattern: ^clockwork\.NewRealClock$
          msg: take a clockwork.Clock from the caller
        - pattern: ^(context|clockwork)\.With(Timeout|Deadline)(Cause)?$
          msg: it runs on the runtime's timer; use impl.WithTimeout and a clock
        - pattern: ^rand\.((Exp|Float|Int|Norm|Uint)\w*|N|Perm|Prime|Read|Seed|Shuffle|Text)$
          pkg: ^(crypto/rand|math/rand(/v2)?)$
          msg: it differs from run to run; draw from a keyed stream
        - pattern: ^(history\.(Event\.Fault|FaultApplied|LeaseClock)|faults\.Fault\.For)$
          msg: rules read the impacts of faults, which package impact derives once
        - pattern: ^(history\.(Event\.Effect|KeyState)|keys\.(New|Index|Version|Latest))$
          msg: rules read the ownership of keys, which package ownership derives once
        - pattern: ^maphash\.MakeSeed$
          msg: it differs from run to run; use a hash without a seed
        - pattern: ^sync\.(Mutex|RWMutex|Cond|NewCond|Locker)$
          msg: "held across a network wait it stops the simulated world; use a channel with one slot,
            or guarantee it: // never held across a wait"

    funlen: {lines: 100, statements: -1, ignore-comments: false}
    godox: {keywords: [TODO, FIXME, XXX, HACK]}
    gomoddirectives:
      go-version-pattern: ^1\.\d+\.\d+$
      tool-forbidden: true # whoever imports picklock would inherit the tool's versions
    lll: {line-length: 120}
    nolintlint: {require-explanation: true, require-specific: true}
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: package-naming
        - name: filename-format
          arguments: ['^[a-z0-9_]+\.go$']
    staticcheck: {checks: [all, -QF*]} # QF are ideas, not mistakes

  exclusions:
    warn-unused: true
    rules:
      - {path: '_test\.go$', linters: [forbidigo, funlen]}
      - {path-except: ^(sim|impl|checker|faults|scenarios|reports)/, linters: [forbidigo]}
      - {path-except: ^impl/, linters: [forbidigo], text: held across}
      - path-except: '^checker/([^/]+\.go$|(findings|property|timeline)/)'
        linters: [forbidigo]
        text: rules read the ownership
      - path-except: '^(checker/[^/]+\.go$|checker/(explain|findings|property|timeline)/|reports/|scenarios/(campaign|internal/warning)/)'
        linters: [forbidigo]
        text: rules read the impacts
      # Reports list the events of faults.
      - {path: ^reports/, linters: [forbidigo], text: 'history\.(FaultApplied|LeaseClock)'}
      - {source: // never held across, linters: [forbidigo], text: held across}
      # A world lives in the bubble of a test; go-zookeeper takes GUIDs from crypto/rand, which a run seeds; workers are
      # processes.
      - {path: ^sim/, linters: [depguard], text: "'(runtime/debug|testing|testing/synctest|unsafe)'"}
      - {path: ^scenarios/, linters: [depguard], text: "'(crypto/rand|os/exec|testing)'"}
      # In the bubble the runtime's clock is virtual and follows the engine; the watchdog of run.go lives outside.
      - {path: '^sim/(run|wire|world)\.go$', linters: [forbidigo], text: the real clock}
      # It measures real servers in real time.
      - {path: ^scenarios/realload/, linters: [forbidigo]}
      - {source: '://', linters: [lll]} # an address cannot be broken

formatters:
  enable: [gofumpt]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
