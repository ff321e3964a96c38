const part = (name) => document.getElementById(`timeline-${name}`);
const PREFIX = "#timeline?";
const FILTERS = ["search", "service", "node", "call"];
const clamp = (value, least, most) => Math.max(least, Math.min(value, most));

// Timeline keeps what is shown: the visible time range, the chosen moment, the filters, the selected lane and mark,
// and the focus of the link that was followed.
class Timeline {
  constructor(run) {
    this.run = run;
    this.groups = groupsOf(run);
    const [worst] = run.wrong;
    this.state = { from: 0, to: run.lasted, at: worst ? (worst.t + worst.end) / 2 : run.lasted / 2 };
    this.trail = [];
    this.chart = new Chart(part("chart"), run, this.state);
    this.details = new Details(run, (mark) => {
      this.trail.push({ ...this.state });
      this.select(mark);
      part("details").focus({ preventScroll: true });
    });
  }

  filter() {
    const filters = Object.fromEntries(FILTERS.map((name) => [name, part(name).value.trim()]));
    if (JSON.stringify(filters) === JSON.stringify(this.state.filters)) return;
    const { found } = Object.assign(this.state, arrange(focused(this.groups, this.state.focus), filters),
      { filters, lane: undefined });
    const count = (marks, what) => `${marks.length.toLocaleString("en")} ${what}`;
    part("count").textContent = found ? count(found, "found") : count(this.run.operations, "operations");
    this.moveTo(this.state.at);
  }

  look(from, length) {
    length = clamp(length, 100, this.run.lasted);
    this.state.from = clamp(from, 0, this.run.lasted - length);
    this.state.to = this.state.from + length;
    this.chart.draw();
  }

  zoom(factor, around = clamp(this.state.at, this.state.from, this.state.to)) {
    const { from, to } = this.state;
    const length = clamp((to - from) * factor, 100, this.run.lasted);
    this.look(around - ((around - from) * length) / (to - from), length);
  }

  pan(by) { this.look(this.state.from + by, this.state.to - this.state.from); }

  select(mark, lane) {
    const holding = this.state.lanes.filter((each) => (mark.item && each.item === mark.item) ||
      (!mark.item && each.marks.includes(mark)));
    this.state.lane = lane ?? holding.find((each) => each === this.state.lane) ??
      holding.at(mark.kind === "message" ? 0 : -1);
    if (this.state.lane) this.chart.reveal(this.state.lane);
    this.moveTo(mark.t, mark);
    part("said").textContent = `${this.state.lane?.name ?? ""}, ${seconds(mark.t)}: ${title(mark)}`;
  }

  // back returns to the view from which the last link was followed.
  back() {
    if (!this.trail.length) return history.back();
    const { at, from, to, selected, lane } = this.trail.pop();
    Object.assign(this.state, { from, to, lane: this.state.lanes.includes(lane) ? lane : undefined });
    if (this.state.lane) this.chart.reveal(lane);
    this.moveTo(at, selected);
    part("details").focus({ preventScroll: true });
    this.remember();
  }

  // moveTo chooses a moment, with or without a mark, and shows both.
  moveTo(t, selected) {
    const { state, details, run } = this;
    const { at, from, to, found } = Object.assign(state, { at: Math.round(clamp(t, 0, run.lasted)), selected });
    this.pan(at < from || at > to ? at - (from + to) / 2 : 0);
    part("at").value = at / 1e6;
    part("back").hidden = !this.trail.length && !history.state?.isFollowed;
    const fill = (name, ...parts) => {
      part(name).replaceChildren(element("div", {}, parts));
      part(name).scrollTo(0, 0);
    };
    if (selected) fill("details", details.of(selected));
    else if (found) fill("details", details.list("Found", found, "Nothing matches."));
    else fill("details", aside("Select a mark to see its details."), details.moment(at));
    const services = sorted([...run.services.values()]).filter(({ name }) => name === (state.filters.service || name));
    const wrong = run.wrong.find((period) => period.t <= at && at <= period.end);
    const subject = [selected, state.focus, run.evidence[0], wrong].find((mark) => mark?.item || mark?.service);
    fill("lists", heldAt(details, at), details.listsAt(at, services, {
      node: selected?.node || selected?.to || state.focus?.node || run.evidence[0]?.node || wrong?.node,
      service: subject?.item?.service ?? subject?.service, item: subject?.item,
    }));
    if (selected && part("reruns")) askAbout(part("reruns"), selected);
    if (part("decode")) part("decode").hidden = decodedAt(run, at);
  }

  // step selects the next or previous mark of a list.
  step(marks, direction, lane) {
    const now = marks.indexOf(this.state.selected);
    const next = now >= 0 ? now + direction : countUntil(marks, this.state.at) - (direction < 0);
    const mark = lane ? marks[next] : marks.at(next % marks.length);
    if (mark) this.select(mark, lane);
  }

  stepLane(by) {
    const lanes = this.state.lanes.filter((lane) => lane.marks.length);
    const lane = lanes[clamp(lanes.indexOf(this.state.lane) + by, 0, lanes.length - 1)];
    if (!lane) return;
    this.state.lane = lane;
    this.chart.reveal(lane);
    this.chart.draw();
    part("said").textContent = `${lane.item?.service.name ?? lane.kind} ${lane.name}`;
  }

  // setFocus marks a period, and puts its lanes first. Without one, it removes the marks.
  setFocus(focus) {
    Object.assign(this.state, { focus, filters: undefined });
    part("focus").hidden = !focus;
    part("label").textContent = focus ? `${title(focus)} · ${periodText(focus)}` : "";
    this.filter();
  }

  // remember writes the view into the page's address.
  remember() {
    const { at, from, to, filters, selected, focus } = this.state;
    const times = { at: at / 1e6, from: Math.round(from) / 1e6, to: Math.round(to) / 1e6 };
    const all = Object.entries({ ...times, ...filters, mark: selected ? title(selected).slice(0, 60) : "" });
    const query = new URLSearchParams([...all.filter(([, value]) => value !== ""), ...focus?.query ?? []]);
    history.replaceState({ ...history.state }, "", PREFIX + query);
  }

  // recall shows the view in the page's address, and reports whether there is one. See link.go for the focus.
  recall() {
    if (!location.hash.startsWith(PREFIX)) return false;
    const wanted = new URLSearchParams(location.hash.slice(PREFIX.length));
    const time = (name, otherwise) => (wanted.has(name) ? Math.round(wanted.get(name) * 1e6) || 0 : otherwise);
    for (const name of FILTERS) {
      part(name).value = wanted.get(name) ?? "";
      part(name).value ||= ""; // a list that lacks the value would be blank
    }
    const focus = wanted.has("start") ? focusOf(this.run, wanted, time("start"), time("end", 0)) : undefined;
    this.trail = [];
    this.setFocus(focus);
    const { t, end } = focus ?? { t: 0, end: this.run.lasted };
    const margin = end > t ? Math.max((end - t) / 4, SOON) : 10 * SOON;
    const from = time("from", Math.max(t - margin, 0));
    this.look(from, time("to", end + margin) - from);
    const name = wanted.get("mark") ?? (!wanted.has("at") && focus?.text);
    const began = time("at", t);
    const marks = this.state.lanes.flatMap((lane) => between(lane.marks, began - 1, began))
      .filter((mark) => name && title(mark).startsWith(name))
      .filter((mark) => wanted.has("mark") || ["evidence", "fault"].includes(mark.kind));
    const mark = marks.find((each) => each.item === focus?.item && each.node === focus?.node) ?? marks[0];
    if (mark) this.select(mark);
    else this.moveTo(time("at", (t + end) / 2), name ? focus : undefined);
    if (focus && !wanted.has("at")) part("chart").scrollTop = 0;
    return true;
  }

  // enter brings the timeline into sight, and gives it the keyboard.
  enter() {
    history.replaceState({ ...history.state }, "");
    section.scrollIntoView();
    part("chart").focus({ preventScroll: true });
  }

  // open follows a link within the page. The browser's history keeps the place that is left, so the page must not
  // scroll before the new entry exists.
  open(hash, link) {
    history.replaceState({ ...history.state, link: [...document.links].indexOf(link) }, "");
    history.pushState({ isFollowed: true }, "", hash);
    this.recall();
    this.enter();
  }
}

// answerLinks follows the links to the timeline, and the browser's history.
function answerLinks(timeline) {
  addEventListener("click", (event) => {
    const link = event.target.closest(`a[href^="${PREFIX}"]`);
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    timeline.open(link.hash, link);
  });
  // An entry has a state once it has been visited. The browser then restores its place on the page.
  addEventListener("popstate", ({ state }) => {
    if (timeline.recall() && !state) timeline.enter();
    document.links[state?.link]?.focus({ preventScroll: true });
  });
  // The address follows the view, so that the browser's Back button returns to it.
  for (const type of ["click", "keyup", "change"]) section.addEventListener(type, () => timeline.remember());
}

function answerPointer(timeline) {
  const { chart, state } = timeline;
  const { canvas } = chart;
  const tip = part("tip");
  let press;
  canvas.onpointerdown = (event) => {
    if (event.button) return;
    press = { x: event.offsetX, t: chart.time(event.offsetX), onAxis: event.offsetY < AXIS };
    canvas.setPointerCapture(event.pointerId);
  };
  canvas.onpointermove = ({ offsetX: x, offsetY: y, clientX, clientY }) => {
    const { mark } = press ? {} : chart.at(x, y);
    tip.hidden = !mark;
    canvas.style.cursor = mark ? "pointer" : "";
    if (mark) {
      tip.textContent = `${seconds(mark.t)} ${title(mark)}`;
      tip.style.translate = `${Math.min(clientX + 12, innerWidth - tip.offsetWidth - 24)}px ${clientY + 16}px`;
    }
    if (!press || !(press.dragged ||= Math.abs(x - press.x) > 4)) return;
    if (press.onAxis) timeline.moveTo(clamp(chart.time(x), state.from, state.to));
    else timeline.pan(press.t - chart.time(x));
  };
  canvas.onpointerup = ({ offsetX: x, offsetY: y }) => {
    const clicked = press && !press.dragged;
    press = undefined;
    if (!clicked) return;
    const { lane, mark } = chart.at(x, y);
    state.lane = lane;
    // A long mark may have begun out of sight. The view stays where it is.
    if (mark?.t >= state.from) timeline.select(mark, lane);
    else timeline.moveTo(x < chart.left ? state.at : chart.time(x), mark);
  };
  canvas.onpointerleave = canvas.onpointercancel = () => { [press, tip.hidden] = [undefined, true]; };
  canvas.ondblclick = (event) => timeline.zoom(1 / 4, chart.time(event.offsetX));
  canvas.addEventListener("wheel", (event) => {
    if (event.ctrlKey || event.metaKey) timeline.zoom(1.01 ** clamp(event.deltaY, -40, 40), chart.time(event.offsetX));
    else if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) timeline.pan(event.deltaX / chart.scale);
    else return;
    event.preventDefault();
  }, { passive: false });
}

function answerKeys(timeline) {
  const { state } = timeline;
  const sideways = (direction) => ({ shiftKey }) => {
    if (shiftKey || !state.lane) timeline.moveTo(state.at + (direction * (state.to - state.from)) / 50);
    else timeline.step(state.lane.marks, direction, state.lane);
  };
  const keys = {
    ArrowLeft: sideways(-1), ArrowRight: sideways(1),
    ArrowUp: () => timeline.stepLane(-1), ArrowDown: () => timeline.stepLane(1),
    PageUp: () => timeline.stepLane(-10), PageDown: () => timeline.stepLane(10),
    Home: () => timeline.moveTo(0), End: () => timeline.moveTo(Infinity), Escape: () => timeline.moveTo(state.at),
    "+": () => timeline.zoom(1 / 2), "=": () => timeline.zoom(1 / 2), "-": () => timeline.zoom(2),
    0: () => timeline.zoom(Infinity), "/": () => part("search").focus(), Enter: () => part("details").focus(),
  };
  part("chart").onkeydown = (event) => {
    if (!keys[event.key] || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    keys[event.key](event);
  };
  for (const button of section.querySelectorAll("[data-key]")) button.onclick = keys[button.dataset.key];
  part("details").onkeydown = part("lists").onkeydown = answerKeysInPanel;
  part("search").onkeydown = ({ key, shiftKey }) => {
    if (key !== "Enter") return;
    timeline.filter();
    timeline.step(state.found ?? [], shiftKey ? -1 : 1);
  };
}

// answerKeysInPanel moves between the links of a panel, which is a single stop for the Tab key.
function answerKeysInPanel(event) {
  if (event.key === "Escape") part("chart").focus();
  const direction = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key];
  if (!direction || event.ctrlKey || event.metaKey || event.altKey) return;
  const links = [...event.currentTarget.querySelectorAll("button:not([hidden])")];
  if (direction < 0) links.reverse();
  const ahead = links.slice(links.indexOf(event.target) + 1);
  const column = event.target.closest("td")?.cellIndex;
  const inColumn = (link) => column !== undefined && link.closest("td")?.cellIndex === column;
  const next = (/Up|Down/.test(event.key) && ahead.find(inColumn)) || ahead[0];
  if (!next) return;
  event.preventDefault();
  next.focus();
}

function answerControls(timeline) {
  const { run, chart } = timeline;
  const offer = (name, values) => part(name).append(...[...new Set(values)].sort(byName).map((v) => new Option(v)));
  offer("service", run.services.keys());
  offer("node", [...run.nodes, ...run.applications]);
  offer("call", run.operations.map((op) => op.call));
  offer("call", run.messages.map((message) => message.protocol));
  if (part("instances")) offer("instances", run.items.map((item) => item.address));
  for (const name of FILTERS) part(name).onchange = () => timeline.filter();
  let typing;
  part("search").oninput = () => {
    clearTimeout(typing);
    typing = setTimeout(() => timeline.filter(), 150);
  };
  part("at").onchange = () => timeline.moveTo(part("at").value * 1e6);
  part("back").onclick = (event) => {
    event.stopPropagation(); // to remember the view would cancel the browser's step back
    timeline.back();
  };
  part("unfocus").onclick = () => {
    timeline.setFocus(undefined);
    part("chart").focus({ preventScroll: true });
  };
  part("link").onclick = () => {
    timeline.remember();
    navigator.clipboard?.writeText(location.href).catch(() => {}); // the address bar has it in any case
  };
  part("chart").onscroll = matchMedia("(prefers-color-scheme: dark)").onchange = () => chart.draw();
  new ResizeObserver(() => chart.draw()).observe(part("chart"));
  if (part("reruns")) offerReruns(part("reruns"), timeline.state, () => timeline.remember());
}

// answerOverview opens the moment on which the overview is clicked.
function answerOverview(timeline) {
  const { run } = timeline;
  for (const axis of document.querySelectorAll(".overview .axis")) {
    const share = ({ clientX }) => clamp((clientX - axis.getBoundingClientRect().left) / axis.clientWidth, 0, 1);
    axis.onpointermove = (event) => {
      axis.style.setProperty("--x", `${100 * share(event)}%`);
      axis.dataset.time = withClock(run, share(event) * run.lasted, 1);
    };
    axis.onclick = (event) => timeline.open(`${PREFIX}at=${((share(event) * run.lasted) / 1e6).toFixed(3)}`);
  }
}

async function start() {
  const tables = await unpack(section.dataset.packed);
  const run = readRun(tables);
  const timeline = new Timeline(run);
  part("body").hidden = false;
  section.style.setProperty("--columns", run.viewers.length);
  const [kept, all] = tables.services;
  part("notice").textContent = [
    kept < all ? `The timeline includes ${kept} of ${all} services, chosen by violations and stale lists.` : "",
    ...Object.entries(run.partial)
      .map(([what, [from, to]]) => `This page includes ${what} from ${seconds(from)} to ${seconds(to)} only.`),
  ].join(" ").trim();
  part("nodes").append(...run.viewers.map((node, index) =>
    element("span", {}, element("i", { style: `color: var(--plot-${nodeHue(index)})` }, " ▬"), node)));
  [answerControls, answerLinks, answerPointer, answerKeys, answerOverview].forEach((answer) => answer(timeline));
  timeline.filter();
  if (run.evidence.length) timeline.select(run.evidence[0]);
  if (timeline.recall()) timeline.enter();
  offerDiagrams(run);
}

start().catch((error) => {
  part("notice").textContent = `The timeline cannot be shown in this browser: ${error.message}`;
  throw error;
});
