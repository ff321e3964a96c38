// A team's own providers and consumers. A mark of the kind "held" is a change in the list of a node or a consumer.

// readApplications adds the applications to a run that has its faults, roles and lines.
function readApplications(run, { applications: { names = [], service, faults = {}, lists = {} } = {}, texts }) {
  Object.assign(run, { applications: names, applicationService: service });
  run.aimed = rows(faults, (t, text, node) => {
    const original = run.faults.find((fault) => fault.t === t && fault.text === texts[text]);
    return { ...original, original, node: texts[node] };
  });
  run.held = rows(lists, (t, node, providers, lack) =>
    ({ kind: "held", t, end: t, node: texts[node], providers: texts[providers], lack: texts[lack] }));
  for (const mark of [...run.roles, ...run.lines]) mark.ofApplication = names.includes(mark.node);
}

const heldText = ({ providers, lack }) => lack || `lists ${providers || "no provider"}`;

// applicationDetails returns the lists and the output in a period, or nothing in a run without applications.
function applicationDetails(details, node, from, to) {
  const { applications, held, lines } = details.run;
  if (!applications.length) return undefined;
  const isOwn = (mark) => mark.node === node;
  const changes = between(held, from, to);
  const before = held.findLast((mark) => isOwn(mark) && mark.t < from);
  const output = lines.filter((line) => isOwn(line) && line.ofApplication);
  const first = countUntil(output, from - 1);
  return [
    details.list(`Lists of ${node}`, [before, ...changes.filter(isOwn)]),
    details.list("Other lists that changed meanwhile", changes.filter((mark) => !isOwn(mark))),
    details.list(`Last output of ${node} before that`, output.slice(Math.max(0, first - 5), first)),
    details.list(`Output of ${node} meanwhile`, between(output, from, to)),
  ];
}

// heldAt returns a table of the providers that each consumer and node listed at a moment.
function heldAt(details, t) {
  const { applications, applicationService, nodes, held } = details.run;
  if (!applications.length) return undefined;
  const row = (className, name, cell) =>
    element("tr", { className }, element("th", { scope: "row" }, name), element("td", {}, cell));
  const latest = [...applications, ...nodes].map((node) => held.findLast((mark) => mark.node === node && mark.t <= t));
  return element("table", { className: "held" }, element("tbody", {},
    row("service", applicationService, latest.some(Boolean) ? "" : "no list yet"),
    latest.filter(Boolean).map((mark) => row("", mark.node, details.link(mark, heldText(mark))))));
}
