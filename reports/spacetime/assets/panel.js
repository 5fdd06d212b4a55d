// What is beside the picture: the story, the selected event, the list of all events, facts about the run.

const $ = id => document.getElementById(id);

function html(name, attributes, parent, text) {
  const e = document.createElement(name);
  for (const key in attributes) e.setAttribute(key, attributes[key]);
  if (text !== undefined) e.textContent = text;
  if (parent) parent.appendChild(e);
  return e;
}

function copyButton(parent, label, text) {
  const b = html("button", {class: "copy"}, parent, label);
  b.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(text);
    } catch { // a page that was opened as a file may not be allowed to
      const area = html("textarea", {readonly: ""}, parent);
      area.value = text;
      area.select();
      document.execCommand("copy");
      area.remove();
    }
    b.textContent = "Copied";
  });
}

const resultMarks = {violated: "✕", unknown: "?", excused: "!", holds: "✓", skipped: "–"};

function fillTop(select) {
  document.title = title;
  $("title").textContent = title;
  const results = source.verdicts.map(v => v.result);
  const worst = ["violated", "unknown", "excused", "holds"].find(r => results.includes(r));
  if (source.result || worst) {
    $("result").textContent = source.result || worst;
    $("result").classList.add(source.result ? "violated" : worst);
  }
  if ($("command")) copyButton($("replay"), "Copy", $("command").textContent);
  const sheet = $("properties");
  sheet.hidden = !worst;
  sheet.querySelector("summary").textContent = countResults(results);
  for (const v of source.verdicts) {
    const item = html("li", {}, $("verdicts"));
    const b = html("button", {class: "verdict " + v.result, title: v.why}, item, `${resultMarks[v.result] || ""} ${v.property}`);
    b.setAttribute("aria-label", `${v.property}: ${v.result}. ${v.why}`);
    b.addEventListener("click", () => {
      sheet.open = false;
      select(v.event);
    });
  }
}

// countResults says how the properties fared, such as "8 violated, 4 hold, 10 not tested".
function countResults(results) {
  const untested = results.filter(r => r === "unknown" || r === "skipped").length;
  const counts = [
    [results.filter(r => r === "violated").length, "violated"], [results.filter(r => r === "excused").length, "excused"],
    [results.filter(r => r === "holds").length, "hold"], [untested, "not tested"],
  ];
  return counts.filter(c => c[0]).map(c => c.join(" ")).join(", ");
}

function fillStory(goTo) {
  const panel = $("story");
  for (const notice of source.notices || []) html("p", {class: "notice"}, panel, notice);
  if (!story) {
    html("p", {class: "headline"}, panel, source.verdicts.some(v => v.result === "excused")
      ? "No violation was found, apart from what a limitation excuses." : "No violation was found.");
    html("p", {class: "mechanism"}, panel, countResults(source.verdicts.map(v => v.result)));
    return;
  }
  html("p", {class: "headline"}, panel, story.headline);
  if (story.rating) html("p", {class: "rating"}, panel, "Level " + story.rating);
  if (story.flaw) addCauseHeadline(panel);
  if (story.fix) html("p", {class: "fix", id: "fix"}, panel, "Fix: " + story.fix);
  const list = html("ol", {id: "steps"}, panel);
  steps.forEach((step, i) => {
    const item = html("li", {}, list);
    const b = html("button", {class: "step", "data-step": i}, item);
    html("span", {class: "number" + ownerClass(step.lane)}, b, step.number);
    const body = html("span", {class: "body"}, b);
    const when = html("span", {class: "when"}, body);
    html("b", {}, when, step.who);
    html("span", {}, when, seconds(step.time));
    if (step.clock) html("span", {class: "clock off"}, when, step.clock);
    if (step.stale) html("span", {class: "stale"}, when, "stale read");
    html("span", {class: "what"}, body, step.text);
    if (step.source) html("span", {class: "place"}, when, step.source.place);
    const more = html("div", {class: "more"}, item);
    if (step.detail) html("pre", {}, more, step.detail);
    if (step.source) addSource(more, step.source);
    b.addEventListener("click", () => goTo(i));
  });
  if (story.omitted) {
    html("p", {class: "quiet"}, panel, `${story.omitted} less relevant ${story.omitted === 1 ? "step" : "steps"} omitted.`);
  }
  if (story.flaw && story.facts) html("h3", {}, panel, "What shows the cause");
  if (!story.flaw) addCauseHeadline(panel);
  addFacts(panel);
  if (story.source) addSource(panel, story.source);
  if (story.code) {
    const excerpt = html("details", {class: "fix", id: "excerpt"}, panel);
    html("summary", {}, excerpt, "How a tested lock avoids it (" + story.codeFile + ")");
    html("pre", {tabindex: "0"}, excerpt, story.code);
  }
  if (story.mechanism) html("p", {class: "mechanism"}, panel, "Bug pattern: " + story.mechanism);
  for (const [title, text] of story.sections ?? []) {
    html("h3", {}, panel, title);
    html("pre", {tabindex: "0"}, panel, text);
  }
  const parts = [story.text.trimEnd(), story.defect && "defect: " + story.defect, story.fix && "fix: " + story.fix,
    $("command") && "replay: " + $("command").textContent];
  copyButton(html("p", {}, panel), "Copy as text", parts.filter(Boolean).join("\n") + "\n");
}

// addSource shows the lines around a source location, with the location marked.
function addSource(parent, snippet) {
  const box = html("figure", {class: "source"}, parent);
  html("figcaption", {class: "mono"}, box, snippet.place + (snippet.function ? " in " + snippet.function : ""));
  if (!snippet.lines) {
    html("p", {class: "quiet"}, box, "The source was not available when this report was written.");
    return;
  }
  const code = html("pre", {tabindex: "0"}, box);
  snippet.lines.forEach((text, i) => {
    const line = snippet.first + i;
    html(line === snippet.line ? "mark" : "span", {"data-line": line}, code, text);
  });
}

function fillRun() {
  const panel = $("run-facts"), list = html("dl", {}, panel);
  for (const [name, value] of source.facts) {
    html("dt", {}, list, name);
    html("dd", {}, list, value);
  }
  const counts = [["events", count], ["messages", 0], ["lost", 0], ["holds", 0], ["overlaps", 0]];
  for (let i = 0; i < count; i++) {
    if (run.kind[i] === SEND) counts[1][1]++;
    if (run.kind[i] === DROP) counts[2][1]++;
  }
  for (const bar of source.bars) {
    if (bar.kind === HOLD) counts[3][1]++;
    if (bar.kind === OVERLAP) counts[4][1]++;
  }
  for (const [name, value] of counts) {
    html("dt", {}, list, name);
    html("dd", {}, list, String(value));
  }
  if (source.verdicts.length === 0) return;
  html("h2", {}, panel, "Verdicts");
  const verdicts = html("ul", {class: "whys"}, panel);
  for (const v of source.verdicts) {
    const item = html("li", {class: v.result}, verdicts);
    html("b", {}, item, `${resultMarks[v.result] || ""} ${v.property}: ${v.result}`);
    html("span", {}, item, v.why);
  }
}

// showDetail fills the card of the selected event.
function showDetail(row, select) {
  const card = $("detail"), hadFocus = card.contains(document.activeElement);
  card.textContent = "";
  card.hidden = row < 0;
  if (hadFocus) (row < 0 ? $("diagram") : card).focus();
  if (row < 0) return;
  card.dataset.row = row;
  const head = html("div", {class: "cardhead"}, card);
  html("h2", {}, head, sentence(row));
  const close = html("button", {class: "close", "aria-label": "Close", title: "Close ( Esc )"}, head, "×");
  close.addEventListener("click", () => select(-1));
  const list = html("dl", {}, card);
  const add = (name, value, attributes = {}) => {
    html("dt", {}, list, name);
    return html("dd", attributes, list, value);
  };
  add("simulated time", seconds(run.time[row], 9), {class: "mono"});
  if (isMessage(row)) addTravel(row, add);
  const parts = [];
  if (run.index[row]) parts.push("history " + run.index[row]);
  if (run.entry[row]) parts.push("trace " + run.entry[row]);
  if (parts.length) add("event", parts.join(", "), {class: "mono"});
  const detail = texts[run.detail[row]];
  if (detail) html("pre", {tabindex: "0", "aria-label": "In full"}, card, detail);
  addClocks(card, row);
  addChain(card, "Caused by", causesOf(row), 30, select);
  addChain(card, "Led to", effectsOf(row, 21), 20, select);
}

function addTravel(row, add) {
  const send = run.kind[row] === SEND ? row : run.cause[row], end = send >= 0 ? run.end[send] : -1;
  if (send < 0) return;
  if (end < 0) add("delivery", "in flight when the run ended");
  else add("delivery", `${run.kind[end] === DROP ? "lost" : "arrived"} after ${span(run.time[end] - run.time[send])}`);
}

// addClocks lists what each machine's clock showed at that moment.
function addClocks(card, row) {
  const readings = lanes.map((lane, i) => [lane.name, skewAt(i, run.time[row]), i]).filter(r => r[1] !== undefined);
  if (!readings.length) return;
  const own = run.lane[row];
  if (own >= 0 && !Number.isNaN(run.skew[row])) for (const r of readings) if (r[2] === own) r[1] = run.skew[row];
  const box = html("details", {class: "clocks"}, card);
  if (anyClockOff) box.open = true;
  html("summary", {}, box, "Clocks at that moment");
  const table = html("table", {}, box);
  for (const [name, skew, lane] of readings) {
    const off = Math.abs(skew) >= 2e6, tr = html("tr", {class: (off ? "off" : "") + (lane === own ? " own" : "")}, table);
    html("th", {scope: "row"}, tr, name);
    html("td", {}, tr, seconds(run.time[row] + skew, 6));
    html("td", {}, tr, off ? (skew > 0 ? "+" : "−") + span(Math.abs(skew)) : "no skew");
  }
}

function addChain(card, title, rows, most, select) {
  if (!rows.length) return;
  html("h3", {}, card, title);
  const list = html("ol", {class: "chain"}, card);
  for (const row of rows.slice(0, most)) {
    const b = html("button", {"data-goto": row}, html("li", {}, list));
    html("span", {class: "mono"}, b, seconds(run.time[row]));
    html("span", {}, b, sentence(row));
    b.addEventListener("click", () => select(row));
  }
  if (rows.length > most) html("li", {class: "quiet"}, list, `and ${rows.length - most} more`);
}

// EventList shows the visible events as lines, as many as fit.
class EventList {
  constructor(select) {
    this.box = $("events");
    this.inner = $("eventrows");
    this.select = select;
    this.rows = [];
    this.line = 24;
    this.box.addEventListener("scroll", () => this.draw());
  }

  show(rows, selected) {
    this.rows = rows;
    this.selected = selected;
    this.inner.style.height = Math.min(rows.length * this.line, MAX_HEIGHT) + "px";
    this.draw();
  }

  // reveal scrolls so that the selected event can be seen.
  reveal() {
    let low = 0, high = this.rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.rows[middle] < this.selected) low = middle + 1;
      else high = middle;
    }
    const y = low * this.line;
    if (y < this.box.scrollTop || y > this.box.scrollTop + this.box.clientHeight - this.line) {
      this.box.scrollTop = y - this.box.clientHeight / 2;
    }
  }

  draw() {
    if (this.box.hidden) return;
    const first = Math.max(Math.floor(this.box.scrollTop / this.line) - 5, 0);
    const last = Math.min(first + Math.ceil(this.box.clientHeight / this.line) + 10, this.rows.length);
    const focused = this.inner.contains(document.activeElement) ? document.activeElement.dataset.row : null;
    this.inner.textContent = "";
    for (let i = first; i < last; i++) {
      const row = this.rows[i];
      const item = html("div", {role: "listitem", "aria-setsize": this.rows.length, "aria-posinset": i + 1}, this.inner);
      item.style.top = i * this.line + "px";
      const b = html("button", {"data-row": row, class: kindNames[run.kind[row]] + (row === this.selected ? " selected" : "")}, item);
      html("span", {class: "mono"}, b, seconds(run.time[row]));
      html("span", {}, b, sentence(row));
      b.addEventListener("click", () => this.select(row));
    }
    if (focused !== null) (this.inner.querySelector(`[data-row="${focused}"]`) ?? this.box).focus({preventScroll: true});
  }
}

function addCauseHeadline(parent) {
  if (!story.conclusion) return;
  html("p", {class: "conclusion"}, parent, "Cause: " + (story.flaw ?? story.conclusion));
}

function addFacts(parent) {
  if (!story.facts) return;
  const list = html("ul", {class: "cause-facts"}, parent);
  for (const fact of story.facts) html("li", {}, list, fact);
}
