# Forms that failover no longer runs. The names of their cases are released, so they keep working.
compare:
  # A ZooKeeper leader that fails over closes its connections, which one without power cannot do.
  - name: power-loss
    draw: any-work
    situations: [waiter]
    during: [wait, work]
    faults: |
      fail over server WHEN
      crash server silent WHEN
