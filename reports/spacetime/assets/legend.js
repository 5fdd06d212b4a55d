// The legend below the diagram lists the marks of this run; the help lists all.

const hasBar = kind => source.bars.some(bar => bar.kind === kind);

function arrowEntry(name, kind, end, used) {
  const sample = svg => {
    const g = el("g", {class: "arrow " + kind}, svg);
    el("line", {class: "shaft", x1: 3, y1: 8, x2: 24, y2: 8}, g);
    el("path", end, g);
  };
  return {name, used, sample};
}

function areaEntry(name, attributes, used) {
  return {name, used, sample: svg => el("rect", {x: 2, y: 3, width: 26, height: 10, ...attributes}, svg)};
}

function bandEntry(name, kind) {
  const used = source.bands.some(band => bandNames[band.kind] === kind);
  return areaEntry(name, {class: "band " + kind, fill: `url(#hatch-${kind})`}, used);
}

const legend = [
  arrowEntry("request", "request", {class: "tip", d: "M28,8 l-7,-3.5 v7 Z"}, run.kind.includes(SEND)),
  arrowEntry("sent from " + (story?.source?.place ?? "the cited line"), "cited", {class: "tip", d: "M28,8 l-7,-3.5 v7 Z"}, cited.size > 0),
  arrowEntry("reply", "reply", {class: "tip", d: "M1,8 l7,-3.5 v7 Z"}, run.kind.includes(SEND)),
  arrowEntry("lost message", "lost", {class: "cross", d: "M19,3 l10,10 M29,3 l-10,10"}, run.kind.includes(DROP)),
  areaEntry(source.works ? "does the work" : "client holds the lock", {class: "bar hold own0"}, hasBar(HOLD)),
  areaEntry(source.works ? "work overlaps" : "holds overlap", {class: "bar overlap", fill: "url(#hatch-overlap)"}, hasBar(OVERLAP)),
  areaEntry(run.kind.includes(RECORD) ? "owner on the server" : "key, in the colour of its writer", {class: "bar lease own0"}, hasBar(LEASE)),
  areaEntry("lease expired, key remains", {class: "bar lease over own0"}, hasBar(LEASE_OVER)),
  areaEntry("the violation", {class: "violation"}, source.bands.some(band => band.kind === VIOLATION)),
  bandEntry("paused", "paused"),
  bandEntry("crashed or unavailable", "down"),
  bandEntry("partitioned", "cut"),
  bandEntry("slow link", "slow"),
  bandEntry("clock skew", "clocked"),
  {name: "concerns all machines", used: run.lane.includes(-1),
    sample: svg => el("line", {class: "rule", x1: 2, y1: 8, x2: 28, y2: 8}, el("g", {class: "mark phase"}, svg))},
  {name: "lock value: ‹owner ×hold count → expiry›", used: run.kind.includes(RECORD),
    sample: svg => el("rect", {x: 16, y: 3.5, width: 9, height: 9}, el("g", {class: "mark record"}, svg))},
];

function fillLegend(parent, entries) {
  for (const entry of entries) {
    const item = html("li", {}, parent);
    entry.sample(el("svg", {width: 30, height: 16, "aria-hidden": "true"}, item));
    html("span", {}, item, entry.name);
  }
}
