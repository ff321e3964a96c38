// A lane is {kind, name, height, marks}, its marks sorted by time. A heading is a lane without marks.

const STRIP = 6; // the height of one node's strip in an item's lane
const ABOVE_STRIPS = 14;
const MOST_FIRST = 4; // how many items may precede the nodes

// groupsOf returns all lanes of a run, under their headings.
function groupsOf(run) {
  const lane = (kind, name, height, marks, more) => ({ kind, name, height, marks: marks.sort(byTime), ...more });
  const nodes = run.nodes.map((node) => lane("node", node, 38, [
    ...[...run.roles, ...run.lines, ...run.held, ...run.operations].filter((mark) => mark.node === node),
    ...run.messages.filter((m) => m.from === node || (m.to === node && !m.internal)),
  ]));
  const applications = run.applications.map((name) => {
    const marks = [...run.roles, ...run.aimed, ...run.held, ...run.lines].filter((mark) => mark.node === name);
    return lane("application", name, marks.some((mark) => mark.kind === "fault") ? 43 : 28, marks);
  });
  const itemLane = (item) => lane("item", item.name, ABOVE_STRIPS + STRIP * run.viewers.length + 3, [
    ...item.operations, ...item.changes.flat(), ...item.messages.filter((m) => m.internal && !routine(m)),
    ...run.evidence.filter((evidence) => evidence.item === item),
  ], { item });
  const byService = (items, remark = "") => {
    const groups = new Map();
    for (const item of items) ensure(groups, item.service, () => []).push(itemLane(item));
    return [...groups].map(([service, lanes]) => ({ name: service.name + remark, service, lanes }));
  };
  // The items that matter show a violation, or else were out of date for longest.
  const itemsOf = (marks) => [...new Set(marks.map(({ item }) => item).filter(Boolean))].slice(0, MOST_FIRST);
  const firstOfProperty = run.evidence.filter(({ property }, i) => property !== run.evidence[i - 1]?.property);
  const violating = itemsOf([...firstOfProperty, ...run.evidence]);
  const first = violating.length ? violating : itemsOf(run.wrong);
  const others = sorted([...run.services.values()]).flatMap((service) => sorted([...service.items.values()]))
    .filter((item) => !first.includes(item));
  const clients = new Map();
  for (const op of run.operations) ensure(clients, op.client, () => []).push(op);
  const faults = [];
  for (const fault of run.faults) {
    const free = faults.find(({ marks }) => marks.at(-1).end < fault.t);
    if (free) free.marks.push(fault);
    else faults.push(lane("run", "faults", 20, [fault]));
  }
  return [
    { lanes: [...faults, lane("run", "violations", 20, [...run.evidence])] },
    { name: `Applications of ${run.applicationService}`, lanes: applications },
    ...byService(first, violating.length ? ": in a violation" : ": out of date for longest"),
    { name: "Nodes", lanes: nodes },
    ...byService(others, applications.length ? ": muster's own load" : ""),
    {
      name: applications.length ? "muster's own clients" : "Clients",
      lanes: sorted([...clients].map(([name, marks]) => lane("client", name, 18, marks))),
    },
  ];
}

// focused returns the groups with the lanes of a focus right below the faults and violations.
function focused(groups, focus) {
  if (!focus) return groups;
  const isMarked = (lane) => (lane.item ? lane.item === focus.item : focus.viewers.includes(lane.name));
  const [first, ...others] = groups;
  const lanes = others.flatMap((group) => group.lanes.filter(isMarked)).map((lane) => ({ ...lane, isMarked: true }));
  return [
    first,
    { name: focus.item ? `Marked: ${focus.service.name}` : "Marked", lanes },
    ...others.map((group) => ({ ...group, lanes: group.lanes.filter((lane) => !isMarked(lane)) })),
  ];
}

const sorted = (named) => named.sort((a, b) => byName(a.name, b.name));

// routine reports whether a message is periodic and carries no change.
const routine = (message) => /VERIFY|\/beat$/.test(message.summary);

// matcher returns a test for the marks that filters let through. All words must be in a mark or in what it listed.
function matcher({ search, service, node, call }) {
  const words = search.toLowerCase().split(/\s+/).filter(Boolean);
  const inLists = new Map();
  const listed = (list) => ensure(inLists, list, () => {
    const text = list.map((version) => `${version.item.name} ${versionText(version)}`).join(" ").toLowerCase();
    return words.filter((word) => text.includes(word));
  });
  const namesService = naming(service.split("/").at(-1));
  const ofService = (mark) => (mark.service ? mark.service.name === service
    : mark.items?.some((item) => item.service.name === service) || namesService(mark.body ?? mark.text ?? ""));
  return (mark) => {
    if (node && mark.node !== node && mark.from !== node && mark.to !== node) return false;
    if (call && (mark.call ?? mark.protocol) !== call) return false;
    if (service && !ofService(mark)) return false;
    if (!words.length) return true;
    mark.searched ??= [title(mark), mark.note, mark.body, ...mark.items?.map((item) => item.name) ?? []]
      .join(" ").toLowerCase();
    return words.every((word) => mark.searched.includes(word) || (mark.list && listed(mark.list).includes(word)));
  };
}

// arrange returns the lanes that filters leave, each with its top, and the marks that match. Faults, violations and
// roles stay for orientation.
function arrange(groups, filters) {
  const matches = Object.values(filters).some(Boolean) && matcher(filters);
  const found = new Set();
  const lanes = [];
  let top = 0;
  const add = (lane) => {
    lanes.push({ ...lane, top });
    top += lane.height;
  };
  const narrow = (lane) => ({
    ...lane,
    marks: lane.marks.filter((mark) =>
      (matches(mark) && found.add(mark)) || lane.kind === "run" || mark.kind === "role"),
  });
  // One message can mention many items. That alone is no reason to show them all.
  const worthy = ({ kind, marks, isMarked }) =>
    kind === "node" || isMarked || marks.some((mark) => mark.kind !== "message" || filters.call);
  for (const group of groups) {
    if (filters.service && group.service && group.service.name !== filters.service) continue;
    const left = matches ? group.lanes.map(narrow).filter(worthy) : group.lanes.filter((lane) => lane.marks.length);
    if (left.length && group.name) add({ kind: "heading", name: group.name, height: 22, marks: [] });
    left.forEach(add);
  }
  return { lanes, height: top, found: matches ? [...found].sort(byTime) : undefined };
}
