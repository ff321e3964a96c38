// A mark is anything that has a place in time: {kind, t, end, …}, in microseconds. An item is an instance, a key or a
// stream's message. A view is what one node listed of one service.

const WRITES = new Set(["register", "update", "put", "swap", "publish", "grant"]);
const REMOVALS = new Set(["deregister", "delete"]);
const LISTINGS = new Set(["query", "observe", "range", "consume", "inspect"]);
const ANY = "any node"; // used when a client does not know which node answered
const ROLES = [ // in the order of plots.State
  "running", "follower", "candidate", "leader", "down", "paused",
  "not started", "listed", "partly listed", "not listed", "down, but listed", "up to date", "out of date", "no list",
  "requests succeed", "some requests fail", "requests fail",
];

const section = document.getElementById("timeline");
// A registry lists instances, and a store returns values.
const [LISTS, NOT_LISTED] = "keyValue" in section.dataset ? ["returns", "absent"] : ["lists", "not listed"];

const writes = (op) => WRITES.has(op.call) || REMOVALS.has(op.call);
const reads = (call) => LISTINGS.has(call) || call === "get";
const byTime = (a, b) => a.t - b.t;
const byName = new Intl.Collator("en", { numeric: true }).compare;
const seconds = (t, digits = 3) => `${(t / 1e6).toFixed(digits)}\u00a0s`;
const duration = (t) => (t < 1e6 ? `${+(t / 1e3).toPrecision(3)}\u00a0ms` : seconds(t, 1));

// clockAt returns the time of day of a moment of a live run, or "".
const clockAt = ({ clock }, t) => (clock === undefined ? "" : new Date((clock + t) / 1e3).toISOString().slice(11, 23));
const withClock = (run, t, digits) => [seconds(t, digits), clockAt(run, t)].filter(Boolean).join(" · ");

function ensure(map, key, make) {
  if (!map.has(key)) map.set(key, make());
  return map.get(key);
}

// countUntil returns how many of some sorted marks are not after a time.
function countUntil(marks, t, field = "t") {
  let low = 0;
  for (let high = marks.length; low < high;) {
    const middle = (low + high) >> 1;
    if (marks[middle][field] <= t) low = middle + 1;
    else high = middle;
  }
  return low;
}

const lastUntil = (marks, t, field) => marks[countUntil(marks, t, field) - 1];
const between = (marks, from, to) => marks.slice(countUntil(marks, from - 1), countUntil(marks, to));

async function unpack(packed) {
  const text = atob(packed);
  const bytes = new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
  return parse(await new Response(new Response(bytes).body.pipeThrough(new DecompressionStream("gzip"))).text());
}

// HIDING matches the characters that hide or reorder text. In JSON, they can only be within strings.
const HIDING = /[\x7f-\x9f\p{Bidi_Control}]|\\(?:u00[01][0-9a-f]|u202[89]|[bfr\\])/giu;

// parse reads JSON, and turns those characters into visible escapes, as on muster's screens.
function parse(json) {
  return JSON.parse(json.replace(HIDING, (found) => {
    if (found === "\\\\") return found;
    return found.length > 1 ? `\\${found}` : `\\\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`;
  }));
}

// rows calls make with the values of each row of a table.
function rows({ columns }, make) {
  const [first = [], ...others] = columns ?? [];
  let sum = 0;
  return first.map((step, row) => make((sum += step), ...others.map((column) => column[row])));
}

function readRun(tables) {
  const { texts, nodes, partial, clock, addresses = {} } = tables;
  const run = { lasted: Math.max(tables.lasted, 1000), nodes, partial, clock, addresses, services: new Map() };
  run.faults = rows(tables.faults, (t, end, text, family) =>
    ({ kind: "fault", t, end, text: texts[text], family: texts[family] }));
  run.roles = rows(tables.roles, (t, end, node, role, text) =>
    ({ kind: "role", t, end, node: texts[node], role: ROLES[role], text: texts[text] }));
  run.lines = rows(tables.lines, (t, node, name, text) =>
    ({ kind: "line", t, end: t, node: texts[node], name: texts[name], text: texts[text] }));
  readApplications(run, tables);
  const unattributed = rows(tables.operations, (t, took, client, step, call, node, service, outcome) =>
    reads(texts[call]) && !texts[node] && texts[outcome] === "ok");
  run.viewers = unattributed.includes(true) ? [...nodes, ANY] : nodes;
  run.operations = readOperations(run, tables);
  run.items = [...run.services.values()].flatMap((service) => [...service.items.values()]);
  run.messages = readMessages(run, tables);
  run.evidence = rows(tables.evidence, (t, property, text, orders, client, number, node, service, name) => ({
    kind: "evidence", t, end: t, property: texts[property], text: texts[text], orders: texts[orders],
    node: texts[node], service: run.services.get(texts[service]),
    item: run.services.get(texts[service])?.items.get(texts[name]),
    op: operationOf(run, texts[client], number, texts[service]),
  }));
  for (const evidence of run.evidence) evidence.item ??= evidence.op?.item;
  run.wrong = rows(tables.wrong, (t, end, node, service, name) =>
    ({ t, end, node: texts[node], item: run.services.get(texts[service])?.items.get(texts[name]) }))
    .filter(({ item }) => item).sort((a, b) => (b.end - b.t) - (a.end - a.t));
  followViews(run);
  return run;
}

function readOperations(run, tables) {
  const { texts } = tables;
  const serviceOf = (name) => ensure(run.services, name, () => ({
    name, short: name.split("/").at(-1), items: new Map(),
    views: run.viewers.map(() => ({ answers: [], blind: [], listed: new Map(), gets: new Map() })),
  }));
  const itemOf = (service, name) => ensure(service.items, name, () => ({
    service, name, address: name.split("#")[0], operations: [], messages: [], changes: run.viewers.map(() => []),
  }));
  const versions = rows(tables.versions, (content, service, name, remark) =>
    ({ item: itemOf(serviceOf(texts[service]), texts[name]), content: texts[content], remark: texts[remark] }));
  const lists = tables.lists.map((steps) => rows({ columns: [steps] }, (number) => versions[number]));
  const numbers = [];
  return rows(tables.operations, (t, took, client, step, call, node, service, outcome, note, argument, list) => {
    numbers[client] = (numbers[client] ?? 0) + step;
    const op = {
      kind: "operation", t, end: t + took, client: texts[client], number: numbers[client], call: texts[call],
      node: texts[node], service: texts[service] ? serviceOf(texts[service]) : undefined, outcome: texts[outcome],
      note: texts[note], version: versions[argument], item: versions[argument]?.item, list: lists[list],
    };
    op.item?.operations.push(op);
    // A write of several keys has a mark in the lane of each.
    for (const version of (writes(op) && !op.item && op.list) || []) {
      version.item.operations.push({ ...op, version, item: version.item });
    }
    return op;
  });
}

// operationOf returns a client's operation with a number. The lists that a poll names as unchanged share its number.
function operationOf(run, client, number, service) {
  const numbered = run.operations.filter((op) => number && op.number === number && op.client === client);
  return numbered.find((op) => op.service?.name === service) ?? numbered[0];
}

function readMessages(run, { messages, texts }) {
  const named = new Map();
  for (const item of run.items) ensure(named, `${item.service.short} ${item.address}`, () => []).push(item);
  const all = [];
  rows(messages, (t, took, from, to, protocol, back, summary, body, about) => {
    const message = {
      kind: "message", t, end: t + Math.max(took, 0), lost: took < 0, from: texts[from], to: texts[to],
      protocol: texts[protocol], summary: texts[summary], body: texts[body],
      internal: run.nodes.includes(texts[from]) && run.nodes.includes(texts[to]),
      items: texts[about].split("\n").flatMap((name) => named.get(name) ?? []),
      exchange: back ? all.at(-back).exchange : [],
    };
    message.exchange.push(message);
    for (const item of message.items) item.messages.push(message);
    all.push(message);
  });
  return all;
}

// followViews goes through the answers to reads, and notes each change in what a node listed. A node is blind from its
// last answer before an observer got none, to its next answer. A failed poll ends its round, so two in a row stand for
// all services.
function followViews(run) {
  const failing = new Set();
  for (const op of run.operations.filter(({ call }) => reads(call)).sort((a, b) => a.end - b.end)) {
    const index = run.viewers.indexOf(op.node || ANY);
    const view = op.service?.views[index];
    if (!view) continue;
    if (op.outcome === "ok") {
      const gap = view.blind.at(-1);
      if (gap?.end === Infinity) gap.end = op.end;
      failing.delete(index);
      takeAnswer(view, index, op);
    } else if (["observe", "inspect"].includes(op.call)) {
      for (const service of failing.has(index) ? run.services.values() : [op.service]) {
        const { blind, answers } = service.views[index];
        if (blind.at(-1)?.end !== Infinity) blind.push({ t: answers.at(-1)?.end ?? 0, end: Infinity });
      }
      failing.add(index);
    }
  }
}

function takeAnswer(view, index, op) {
  const whole = op.call !== "get";
  const now = new Map(op.list?.map((version) => [version.item, version]));
  const lastLook = (item) => {
    const get = view.gets.get(item);
    return get && !(view.whole?.end > get.end) ? get : view.whole;
  };
  // An answer that was overtaken may be older than what is known.
  if (lastLook(op.item)?.t > op.t) return;
  for (const item of whole ? [...view.listed.keys(), ...now.keys()] : [op.item]) {
    const was = view.listed.get(item);
    const version = now.get(item);
    if (was === version) continue;
    if (version) view.listed.set(item, version);
    else view.listed.delete(item);
    item.changes[index].push({
      kind: "change", t: op.end, end: op.end, node: op.node || ANY, service: item.service, item, was, version,
      before: lastLook(item), after: op,
    });
  }
  if (whole) view.whole = op;
  else view.gets.set(op.item, op);
  view.answers.push(op);
}

// focusOf returns the mark of the period that the query of a link names.
function focusOf(run, query, t, end) {
  const viewers = query.getAll("viewer");
  const service = run.services.get(query.get("focus") ?? query.get("service"));
  const address = query.get("address");
  const items = [...service?.items.values() ?? []];
  // The service is kept apart from the filter, which may change.
  const kept = [...query].filter(([name]) => ["start", "end", "viewer", "address", "label"].includes(name));
  return {
    kind: "focus", t, end: Math.max(t, end), text: query.get("label") || "Marked", viewers, node: viewers[0], service,
    item: service?.items.get(address) ?? items.find((item) => item.address === address),
    query: service ? [...kept, ["focus", service.name]] : kept,
  };
}

const periodText = ({ t, end }) => (end > t ? `${seconds(t)} to ${seconds(end)}` : seconds(t));
const versionText = (version) => [version.content, version.remark].filter(Boolean).join(", ") || "present";

// title returns a mark in one line, without its time.
function title(mark) {
  switch (mark.kind) {
    case "operation": {
      const content = WRITES.has(mark.call) && mark.version?.content;
      const words = [mark.client, mark.call, mark.service?.name, mark.item?.name, content && `(${content})`,
        mark.node && `at ${mark.node}`];
      return words.filter(Boolean).join(" ") + (mark.outcome === "event" ? "" : `: ${mark.outcome}`);
    }
    case "change":
      if (!mark.version) return `${mark.node} no longer ${LISTS} ${mark.service.name} ${mark.item.name}`;
      return `${mark.node} ${LISTS} ${mark.service.name} ${mark.item.name} (${versionText(mark.version)})`;
    case "message":
      return `${mark.from} → ${mark.to} ${mark.protocol} ${mark.summary}${mark.lost ? " (never arrived)" : ""}`;
    case "line":
      return `${mark.node} ${mark.ofApplication ? "printed" : `logged ${mark.name}`} ${mark.text}`;
    case "held":
      return `${mark.node} ${heldText(mark)}`;
    case "role":
      return `${mark.node} ${mark.role === "no list" ? "shows" : "is"} ${roleText(mark)}`;
    case "evidence":
      return `${mark.property} is violated${mark.item ? ` by ${mark.item.service.name} ${mark.item.name}` : ""}`;
    default:
      return mark.text;
  }
}

const roleText = ({ role, text }) => (text && text !== role ? `${role}, ${text}` : role);

// naming returns a test for a name within a text. It does not take 10.0.0.1:80 for 10.0.0.1:8080.
function naming(name) {
  const pattern = new RegExp(`${name.replace(/[^\w]/g, "\\$&")}(?!\\d)`);
  return (text) => pattern.test(text);
}
