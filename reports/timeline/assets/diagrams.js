// Each diagram is a whole page that porcupine has written, and is shown in a frame. This script relies on that page's
// constant data, its classes and the height of its rows.

// The page around the frame takes over porcupine's legend, its numbers of clients and its tooltip.
const DIAGRAM_ADDITIONS = `<style>
  body { margin: 0; overflow-y: hidden; }
  #canvas { margin: 0 0 0 -30px; }
  #legend, #canvas g:first-child text, .tooltip { display: none !important; }
  .history-rect { fill: #cfe3f7; }
  .linearization-invalid { stroke: #d00; }
</style><script>window.drawn = data;<\/script>`;

// offerDiagrams draws the first diagram when its section comes into sight, since a long one takes a while.
function offerDiagrams(run) {
  const place = document.getElementById("linearizability");
  const control = (name) => document.getElementById(`diagram-${name}`);
  if (!control("body")) return;
  control("body").hidden = false;
  const observer = new IntersectionObserver(async (entries) => {
    if (!entries.some((entry) => entry.isIntersecting)) return;
    observer.disconnect();
    const diagrams = (await unpack(place.dataset.packed)).sort((a, b) => b.isViolation - a.isViolation);
    control("choice").append(...diagrams.map(({ name, isViolation }) =>
      new Option(isViolation ? `No valid order: ${name}` : name)));
    control("choice").onchange = () => showDiagram(run, diagrams[control("choice").selectedIndex], control);
    control("choice").onchange();
  });
  observer.observe(place);
}

function showDiagram(run, { clients, page, isViolation, markedAt }, control) {
  control("clients").replaceChildren(...clients.map((client) => element("div", {}, client)));
  // A new frame adds no entry to the browser's history.
  const frame = control("view").lastChild.cloneNode();
  frame.style.height = `${45 * clients.length + 25}px`;
  frame.srcdoc = page + DIAGRAM_ADDITIONS;
  control("view").lastChild.replaceWith(frame);
  frame.onload = () => {
    const view = frame.contentWindow;
    // Porcupine centres a label, which puts that of a long operation out of sight.
    for (const label of view.document.querySelectorAll("#canvas .history-text")) {
      label.setAttribute("x", label.previousSibling.x.baseVal.value + 10);
      label.setAttribute("text-anchor", "start");
    }
    const calls = callsOf(view, markedAt);
    if (calls.length) answerDiagram(run, view, calls, isViolation, control);
  };
}

// callsOf returns the calls of a diagram in order of time. Those that porcupine has ordered have the states before and
// after them. The others that it has tried have the state in which its longest order ends.
function callsOf(view, markedAt) {
  const { Partitions: [{ History = [], PartialLinearizations: orders = [], Largest } = {}], Annotations } = view.drawn;
  const plain = (html) => html && new DOMParser().parseFromString(html, "text/html").body.textContent;
  const longest = new Set(orders[0]?.map((step) => step.Index));
  return [...view.document.querySelectorAll(".target-rect")].map((box) => {
    const index = Number(box.dataset.index);
    const isMarked = Number(box.dataset.partition) === view.drawn.Partitions.length;
    const { Description: text, ClientId: row, ...call } = (isMarked ? Annotations : History)[index];
    const common = { box, row, text, x: box.x.baseVal.value, end: call.End };
    if (isMarked) return { ...common, t: markedAt[index] / 1e3, read: () => ({ details: call.Details }) };
    const read = () => {
      const order = orders[Largest[index]];
      const at = order?.findIndex((step) => step.Index === index);
      const steps = order ? [order[at - 1], order[at]] : [orders[0]?.at(-1)];
      const [before, after] = steps.map((step) => plain(step?.StateDescription));
      return { details: plain(call.Metadata), before, after };
    };
    return { ...common, t: call.OriginalStart / 1e3, isLeftOut: !longest.has(index), read };
  }).sort(byTime);
}

// callDetails returns the description of a call, with its states.
function callDetails({ text, isLeftOut, read }) {
  const { details, before, after } = read();
  const state = (heading, shown, other = shown) =>
    shown && [element("h4", {}, heading), element("p", {}, differences(shown, other))];
  const states = () => {
    if (!after) return state("The state at the end of that order, marked where the answer differs", before, text);
    if (before === after) return state("The state before and after", after);
    return [state("The state before", before, after), state("The state after", after, before)];
  };
  return [element("h3", {}, text), aside(details + (isLeftOut ? " · not in the longest valid order" : "")), states()];
}

// differences returns a text with marks on the words that are not in its longest common subsequence with another.
function differences(text, other) {
  const [ours, theirs] = [text, other].map((each) => each.match(/[^\s,{}]+|[\s,{}]/g) ?? []);
  const common = Array.from({ length: ours.length + 1 }, () => new Uint16Array(theirs.length + 1));
  for (let i = ours.length - 1; i >= 0; i--) {
    for (let j = theirs.length - 1; j >= 0; j--) {
      common[i][j] = ours[i] === theirs[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const parts = [];
  for (let i = 0, j = 0; i < ours.length;) {
    if (ours[i] === theirs[j]) {
      parts.push(ours[i++]);
      j++;
    } else if (j < theirs.length && common[i][j + 1] > common[i + 1][j]) {
      j++;
    } else {
      if (!(parts.at(-1) instanceof Element)) parts.push(element("mark"));
      parts.at(-1).append(ours[i++]);
    }
  }
  return parts;
}

// answerDiagram handles the pointer and the keys in a diagram, and chooses its first moment.
function answerDiagram(run, view, calls, isViolation, control) {
  let selected;
  let scrolledTo;
  const describe = (call) => control("details").replaceChildren(element("div", {}, callDetails(call)));
  const choose = (t) => {
    control("at").value = (t / 1e6).toFixed(3);
    control("link").href = `${PREFIX}at=${t / 1e6}`;
    const active = run.faults.filter((fault) => fault.t <= t && t <= fault.end).map((fault) => fault.text);
    control("faults").textContent = active.length ? `· active faults: ${active.join("; ")}` : "";
  };
  const scrollTo = ({ x, t }) => {
    view.scrollTo(x - 30 - view.innerWidth / 4, 0);
    scrolledTo = view.scrollX;
    choose(t);
  };
  const inSight = () => calls.find(({ x }) => x >= view.scrollX) ?? calls.at(-1);
  // Porcupine highlights a call when it is clicked.
  const select = (call) => {
    if (!call || call === selected) return;
    call.box.dispatchEvent(new MouseEvent("click"));
    if (call.x < view.scrollX + 30 || call.x > view.scrollX + (view.innerWidth * 3) / 4) scrollTo(call);
  };
  const inRow = (by) => calls.filter(({ row }) => (row - selected.row) * by > 0).sort((a, b) =>
    (a.row - b.row) * by || Math.abs(a.t - selected.t) - Math.abs(b.t - selected.t))[0];
  const keys = {
    ArrowLeft: () => calls[calls.indexOf(selected) - 1], ArrowRight: () => calls[calls.indexOf(selected) + 1],
    ArrowUp: () => inRow(-1), ArrowDown: () => inRow(1), Home: () => calls[0], End: () => calls.at(-1),
    Enter: () => control("link").click(),
  };
  view.onkeydown = control("view").onkeydown = (event) => {
    if (!keys[event.key] || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    select(!selected && event.key.startsWith("Arrow") ? inSight() : keys[event.key]());
    if (event.key !== "Enter") control("clients").children[selected.row].scrollIntoView({ block: "nearest" });
  };
  for (const call of calls) {
    call.box.addEventListener("mouseover", () => selected || describe(call));
    call.box.addEventListener("click", () => {
      selected = call === selected ? undefined : call;
      describe(call);
      choose(call.t);
    });
  }
  view.document.querySelector(".bg").addEventListener("click", () => { selected = undefined; });
  view.onscroll = () => view.scrollX === scrolledTo || choose(inSight().t);
  const firstFrom = (t) => calls.find((call) => call.t >= t) ?? calls.at(-1);
  control("at").onchange = () => scrollTo(firstFrom(control("at").value * 1e6));
  control("details").replaceChildren(aside("Select an operation to see the state before and after it."));
  // A history without an order ends with its wrong answer.
  const wrong = isViolation && calls.filter((call) => call.isLeftOut).sort((a, b) => a.end - b.end)[0];
  scrollTo(wrong || firstFrom(run.faults[0]?.t ?? 0));
  select(wrong);
}
