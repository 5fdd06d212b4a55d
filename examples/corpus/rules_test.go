package corpus

// rules are the rows for limitations, allowances, probes, warnings and past false alarms.
var rules = []row{}
