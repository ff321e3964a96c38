// Whatever comes from a run goes into the page as text, never as markup.
function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children.flat(Infinity).filter(Boolean));
  return made;
}

const aside = (text) => element("p", { className: "aside" }, text);
const SOON = 1e6; // how long before a change a log line or a message may have caused it

// paged fills a parent with the first rows, and returns a button that adds more.
function paged(parent, all, first, row) {
  const more = element("button", { type: "button", className: "more", tabIndex: -1 });
  const add = (count) => {
    const shown = parent.children.length;
    parent.append(...all.slice(shown, shown + count).map(row));
    more.textContent = `${all.length - parent.children.length} more`;
    more.hidden = parent.children.length === all.length;
    return parent.children[shown];
  };
  more.onclick = () => add(100).querySelector("button")?.focus();
  add(first);
  return more;
}

// indented spreads JSON over lines. It keeps numbers as they are written, since revisions have 64 bits.
function indented(body) {
  const exact = (_, value, context) => (typeof value === "number" && JSON.rawJSON?.(context.source)) || value;
  return body.split("\n").map((line) => {
    try {
      return JSON.stringify(JSON.parse(line, exact), null, 2);
    } catch {
      return line;
    }
  }).join("\n");
}

// leaves reports whether a write would leave a version; without a version, whether it removes.
const leaves = (op, version) =>
  (version ? WRITES.has(op.call) && op.version.content === version.content : REMOVALS.has(op.call));

// Details shows the details of marks. Each mark that it names is a button that calls follow.
class Details {
  constructor(run, follow) { Object.assign(this, { run, follow }); }

  link(mark, ...text) {
    const className = `link ${mark.lost ? "fail" : mark.outcome ?? ""}`;
    return element("button", { type: "button", className, tabIndex: -1, onclick: () => this.follow(mark) }, text);
  }

  list(heading, marks, otherwise) {
    marks = marks.filter(Boolean);
    if (!marks.length) return otherwise && [element("h4", {}, heading), aside(otherwise)];
    const list = element("ul", { className: "marks" });
    const row = (mark) => {
      const slow = mark.end - mark.t >= 5e4 && { message: "arrived", operation: "ended" }[mark.kind];
      const text = title(mark) + (slow ? `, ${slow} at ${seconds(mark.end)}` : "");
      return element("li", {}, this.link(mark, element("time", {}, seconds(mark.t)), element("span", {}, text)));
    };
    return [element("h4", {}, heading), list, paged(list, marks, 12, row)];
  }

  // messages lists messages sent around a time, or says why there are none.
  messages(heading, t, messages) {
    if (!this.run.messages.length) return undefined;
    const whole = [...new Set(messages.flatMap((message) => message.exchange))].sort(byTime);
    const why = decodedAt(this.run, t) ? "None." : "Messages from this time are not included in this page.";
    return this.list(heading, whole, why);
  }

  // about returns the messages in a period that mention an item. In a protocol that is not decoded, the bytes are
  // searched for the value.
  about(item, version, from, to) {
    if (item.messages.length) return between(item.messages, from, to);
    const named = naming(version?.content || item.name);
    return between(this.run.messages, from, to).filter((message) => named(message.body));
  }

  // failedSyncs lists a period's failed syncs that name an item or go to given nodes. A line names only the first
  // client of a batch, and a client's name need not hold an address.
  failedSyncs(item, from, to, nodes) {
    const named = naming(item.address);
    const failed = between(this.run.lines, from, to).filter((line) => line.name === "distro.sync.failed");
    return [
      this.list("Failed syncs that name it", failed.filter((line) => named(line.text))),
      this.run.nodes.filter((node) => nodes.includes(node)).map((node) => this.list(`Other failed syncs to ${node}`,
        failed.filter((line) => !named(line.text) && line.text.includes(`target=${node} `)))),
    ];
  }

  of(mark) {
    const when = withClock(this.run, mark.t, 6) + (mark.end > mark.t ? `, for ${duration(mark.end - mark.t)}` : "");
    const faults = this.run.faults
      .filter((fault) => fault !== (mark.original ?? mark) && fault.t <= mark.end && fault.end >= mark.t);
    const behind = this[mark.kind]?.(mark) ?? this.moment(mark.t);
    const facts = [when, mark.number && `operation ${mark.number}`, mark.note].filter(Boolean).join(" · ");
    return [element("h3", {}, title(mark)), aside(facts), behind, this.list("Active faults", faults)];
  }

  moment(t) {
    const { operations, lines, messages } = this.run;
    return [
      this.list("Lists of providers that changed within a second", between(this.run.held, t - SOON, t + SOON)),
      this.list("Operations in progress", operations.filter((op) => op.t <= t && op.end >= t)),
      this.list("Logged within a second", between(lines, t - SOON, t + SOON)),
      this.messages("Messages, starting 10 ms earlier", t, between(messages, t - 1e4, t + SOON)),
    ];
  }

  role({ t, end, node, ofApplication }) { return ofApplication ? applicationDetails(this, node, t, end) : undefined; }

  focus({ t, end, viewers, service, item }) {
    const isViewer = (name) => !viewers.length || viewers.includes(name);
    const calls = this.run.operations.filter((op) => (isViewer(op.node) || isViewer(op.client)) &&
      (!service || op.service === service));
    const around = (marks) => [lastUntil(marks, t - SOON - 1), ...between(marks, t - SOON, end + SOON)];
    const changes = item?.changes.flat().filter((change) => isViewer(change.node)).sort(byTime) ?? [];
    const received = service ? calls.filter((op) => viewers.includes(op.client) && op.list) : [];
    const lists = [
      this.list("Violations", between(this.run.evidence.toSorted(byTime), t, end)),
      item && this.list(`Writes of ${item.name}`, around(item.operations.filter(writes))),
      this.list("Changes in the answers", around(changes)),
      this.list("Lists received", around(received)),
      this.list("Calls that did not succeed", calls.filter((op) => troubled(op) && op.t <= end && op.end >= t)),
    ];
    return lists.some(Boolean) ? lists : undefined;
  }

  held({ t, node }) { return applicationDetails(this, node, t - SOON, t + SOON); }

  change({ t, item, node, was, version, before, after }) {
    const earlier = between(item.operations, 0, t);
    const written = earlier.filter((op) => writes(op) && op.outcome !== "fail");
    const acknowledged = written.findLast((op) => op.outcome === "ok" && op.end < after.t);
    let cause = written.findLast((op) => leaves(op, version));
    // A removal explains nothing if the item was written again after it.
    if (!version && cause?.outcome === "ok" && cause.end < written.find((op) => leaves(op, was))?.t) cause = undefined;
    const overtaken = cause?.outcome === "ok" && acknowledged?.t > cause.end;
    const byServer = was && version && was.content === version.content;
    const since = cause && !byServer && !overtaken ? cause.t : (before?.t ?? 0) - SOON;
    const named = naming(item.address);
    const lines = between(this.run.lines, since - SOON, t).filter((line) => named(line.text) ||
      line.name === "client.expired" || (line.node === node && /^(node|distro)\./.test(line.name)));
    const told = this.about(item, version, since, t).filter((m) => m.internal || this.run.nodes.includes(m.to));
    const word = (item.messages.length ? item.messages : told).filter((m) => m.to === node && !m.lost && m.end <= t)
      .sort((a, b) => a.end - b.end);
    const beat = earlier.findLast((op) => op.call === "beat" && op.outcome === "ok");
    return [
      was && element("p", {}, `Before: ${versionText(was)}.`),
      this.list(version ? "Written by" : "Removed by", [cause], "No client's write in this page explains it."),
      (overtaken || !cause) && this.list("The last acknowledged write", [acknowledged]),
      (byServer || !cause) && this.list("The last acknowledged heartbeat", [beat]),
      this.list("Logged meanwhile", lines),
      this.list(`The last message to ${node} about it`, [word.findLast((m) => !routine(m)) ?? word.at(-1)]),
      this.messages("Messages about it", t, told),
      // Distro also drops what a peer's verification does not mention.
      !version && !cause && this.list(`Distro messages to ${node} meanwhile`, this.run.messages.filter((m) =>
        m.protocol === "Distro" && m.to === node && !m.lost && m.end >= before.t && m.end <= t)),
      this.list(before ? "It changed between these two answers" : "The node's first answer", [before, after]),
    ];
  }

  operation(op) {
    const entries = element("ul", { className: "marks" });
    const entry = (version) => {
      const text = `${version.item.name} (${versionText(version)})`;
      const write = version.item.operations
        .findLast((each) => each.t <= op.end && each.outcome !== "fail" && leaves(each, version));
      return element("li", {}, write ? this.link(write, text) : text);
    };
    const listed = op.list &&
      [element("h4", {}, `Entries: ${op.list.length}`), entries, paged(entries, op.list, 12, entry)];
    const logged = this.list(`Logged${op.node && ` by ${op.node}`} within a second`,
      between(this.run.lines, op.t - SOON, op.end + SOON).filter((line) => !op.node || line.node === op.node));
    if (op.item && writes(op)) return [this.write(op), logged];
    const named = naming(op.service?.short ?? "");
    const meanwhile = between(this.run.messages, op.outcome === "event" ? op.t - SOON : op.t, op.end)
      .filter((m) => (!op.node || m.from === op.node || m.to === op.node))
      .filter((m) => (m.internal ? op.end > op.t : named(m.body)));
    return [listed, this.messages(`Messages of ${op.node || ANY} meanwhile`, op.t, meanwhile), logged];
  }

  write(op) {
    const next = op.item.operations.find((each) => each.t >= op.end && each !== op && writes(each));
    // The effects of equal writes cannot be told apart. An acknowledged write keeps what follows it, unless it removes.
    const removes = REMOVALS.has(op.call);
    const repeat = (removes || op.outcome !== "ok") && op.item.operations.find((each) =>
      each.t > op.t && each.outcome !== "fail" && leaves(each, removes ? undefined : op.version));
    const until = repeat ? repeat.t - 1 : Infinity;
    const seen = op.item.changes.map((changes) => between(changes, op.t, until).find((c) => leaves(op, c.version)));
    const never = this.run.viewers.filter((_, index) => !seen[index] && op.service.views[index].answers.length);
    const { nodes, lasted, partial } = this.run;
    const ended = Math.min(op.end, until);
    const last = Math.min(Math.max(op.end, (next?.t ?? lasted + 1) - 1), until); // it is the latest write until then
    const end = Math.max(ended, Math.min(op.end + 2 * SOON, last), ...seen.map((c) => c?.t ?? 0));
    const told = this.about(op.item, op.version, op.t, end).filter((m) => nodes.includes(m.to));
    const known = Math.min(Math.max(end, last), partial.messages?.[1] ?? Infinity);
    const arrived = between(op.item.messages, op.t, known).filter((m) => !m.lost);
    const firsts = nodes.map((node) => arrived.find((m) => m.to === node));
    const decoded = op.outcome !== "fail" && op.item.messages.length && decodedAt(this.run, op.t);
    const untold = decoded ? nodes.filter((node, i) => node !== op.node && !firsts[i]) : [];
    const overtaken = op.item.messages.filter((m) => m.internal && !routine(m) && m.t < op.t && m.end > op.end);
    return [
      this.list("First seen", seen.filter(Boolean).sort(byTime)),
      never.length && element("p", {},
        `No answer of ${never.join(", ")} reflects this write${repeat ? " before it was repeated" : ""}.`),
      this.list("Repeated by", [repeat]),
      this.messages("Messages about it", op.t, [...told, ...firsts.filter(Boolean)]),
      untold.length && element("p", {}, `No decoded message that names it, sent from ${seconds(op.t)} to ` +
        `${seconds(known)}, reached ${untold.join(", ")}. Snapshots and whole lists may carry it without naming it.`),
      this.failedSyncs(op.item, op.t, last, [...untold, ...never.filter((node) => node !== op.node)]),
      this.list("Sent before it, arrived after it", overtaken),
      next !== repeat && this.list("The next write", [next]),
    ];
  }

  message(message) {
    const { exchange, items, body } = message;
    return [
      items.length && element("p", {}, `About ${items.map((item) => `${item.service.name} ${item.name}`).join(", ")}.`),
      this.list(exchange[0] === message ? "Followed by" : "In answer to", exchange.filter((m) => m !== message)),
      body && element("pre", {}, indented(body)),
    ];
  }

  // life returns an item's writes, changes and log lines, its clients' silences, and its last heartbeat before a time.
  life(item, t) {
    const named = naming(item.address);
    const clients = new Set(item.operations.map((op) => op.client));
    return [
      ...item.operations.filter(writes), ...item.changes.flat(),
      ...this.run.lines.filter((line) => /^(instance|client|distro)\./.test(line.name) && named(line.text)),
      ...this.run.operations.filter((op) => ["silent", "resumed"].includes(op.call) && clients.has(op.client)),
      item.operations.findLast((op) => op.call === "beat" && op.outcome === "ok" && op.end <= t),
    ].filter(Boolean).sort(byTime);
  }

  evidence({ t, op, node, item, text, orders, property }) {
    if (this.run.applications.length && ["listed", "pushed", "served"].includes(property)) {
      return [element("p", {}, text), applicationDetails(this, node, t, this.run.lasted)];
    }
    const life = item ? this.life(item, t) : [];
    const now = countUntil(life, t);
    const written = item?.operations.findLast((each) => writes(each) && each.outcome === "ok" && each.end <= t);
    return [
      element("p", {}, text), this.list("Shown by", [op]), this.list("The last acknowledged write", [written]),
      item && this.failedSyncs(item, written?.t ?? 0, t, [node]),
      this.list(`${item?.name} until then`, life.slice(Math.max(0, now - 10), now)),
      this.list("Afterwards", life.slice(now, now + 6)),
      orders && [element("h4", {}, "Why no valid order exists"), element("p", {}, orders)],
    ];
  }

  // listsAt returns a table of what each node listed in its last answer before a moment. The node, the service and the
  // item of first come first, and then differences.
  listsAt(t, services, first) {
    const { viewers, roles } = this.run;
    const columns = (cells) => {
      const index = viewers.indexOf(first.node);
      return index < 0 ? cells : [cells[index], ...cells.toSpliced(index, 1)];
    };
    const head = columns(viewers).map((node) => element("th", { scope: "col" }, node, " ",
      element("small", {}, roles.findLast((role) => role.node === node && role.t <= t && role.end >= t)?.role)));
    const parts = services.map((service) => this.serviceAt(t, service, first.item)).filter(({ rows }) => rows[1]);
    parts.sort((a, b) => (b.service === first.service) - (a.service === first.service) || b.differs - a.differs);
    const besideApplications = this.run.applications.length > 0;
    if (!parts.length) return !besideApplications && aside(`No node's last answer ${LISTS} anything.`);
    const body = element("tbody");
    const row = ([className, name, cells]) => element("tr", { className },
      element("th", { scope: "row" }, name), columns(cells()).map((cell) => element("td", {}, cell)));
    return [
      besideApplications && aside("The services of muster's own load:"),
      element("table", {}, element("thead", {}, element("tr", {}, element("td"), head)), body),
      paged(body, parts.flatMap((part) => part.rows), 60, row),
      parts.some((part) => part.differs) && aside("≠ nodes disagree; ≈ a write between their answers explains it"),
    ];
  }

  serviceAt(t, service, first) {
    const answers = service.views.map((view) => lastUntil(view.answers, t, "end"));
    const wholes = service.views.map((view) => view.answers.findLast((op) => op.end <= t && op.call !== "get"));
    const states = sorted([...service.items.values()]).map((item) => {
      const gets = item.operations.filter((op) => op.call === "get" && op.outcome === "ok" && op.end <= t);
      const seen = this.run.viewers.map((node, i) => {
        const get = gets.findLast((op) => (op.node || ANY) === node);
        return { change: lastUntil(item.changes[i], t), answer: get && !(wholes[i]?.end > get.end) ? get : wholes[i] };
      });
      return { item, seen, differs: difference(item, seen.filter(({ answer }) => answer)) };
    }).filter(({ item, seen }) => item === first || seen.some(({ change }) => change?.version));
    states.sort((a, b) => (b.item === first) - (a.item === first) || b.differs - a.differs);
    const age = (op) => (op ? this.link(op, `${duration(t - op.end)} ago`) : "no answer yet");
    const text = (change) => (change?.version ? versionText(change.version) : NOT_LISTED);
    const cell = ({ change, answer }) => (change ? this.link(change, text(change)) : answer && text());
    const rows = states.map(({ item, seen, differs }) =>
      [differs === DISAGREE ? "differs" : "", SIGNS[differs] + item.name, () => seen.map(cell)]);
    rows.unshift(["service", service.name, () => answers.map(age)]);
    return { service, differs: states.reduce((most, { differs }) => Math.max(most, differs), AGREE), rows };
  }
}

const [AGREE, DIFFER_IN_AGE, DISAGREE] = [0, 1, 2];
const SIGNS = ["", "≈ ", "≠ "];

// difference compares what nodes answered of an item with the newest answer. Two answers differ only in age if a write
// between them leaves what the later one shows.
function difference(item, seen) {
  const explains = ({ answer: early }, { answer: late, change }) => early.t <= late.end && item.operations.some((op) =>
    op.t <= late.end && op.end >= early.t && op.outcome !== "fail" && leaves(op, change?.version));
  const [newest] = seen.toSorted((a, b) => b.answer.end - a.answer.end);
  const others = seen.filter(({ change }) => change?.version !== newest.change?.version);
  if (!others.length) return AGREE;
  return others.every((other) => explains(other, newest) || explains(newest, other)) ? DIFFER_IN_AGE : DISAGREE;
}

function decodedAt(run, t) {
  const [from, to] = run.partial.messages ?? [0, Infinity];
  return run.messages.length > 0 && t >= from && t <= to;
}
