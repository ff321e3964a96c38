// Each diagram is a whole page that porcupine has written, and is shown in a frame. This script relies on that page's
// constant data, its function formatCallReturn, its classes and the height of its rows.

// The page around the frame takes over porcupine's legend, its numbers of clients and its tooltip.
const DIAGRAM_ADDITIONS = `<style>
  body { margin: 0; overflow-y: hidden; }
  #canvas { margin: 0 0 0 -30px; }
  #legend, #canvas g:first-child text { display: none; }
  .history-rect { fill: #cfe3f7; }
  .linearization-invalid { stroke: #d00; }
</style><script>window.drawn = data; formatCallReturn = () => "";<\/script>`;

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

function showDiagram(run, { clients, page, isViolation }, control) {
  control("clients").replaceChildren(...clients.map((client) => element("div", {}, client)));
  // A new frame adds no entry to the browser's history.
  const frame = control("view").lastChild.cloneNode();
  frame.style.height = `${45 * clients.length + 25}px`;
  frame.srcdoc = page + DIAGRAM_ADDITIONS;
  control("view").lastChild.replaceWith(frame);
  frame.onload = () => {
    const view = frame.contentWindow;
    control("details").replaceChildren(control("details").firstElementChild, view.document.querySelector(".tooltip"));
    // Porcupine centres a label, which puts that of a long operation out of sight.
    for (const label of view.document.querySelectorAll("#canvas .history-text")) {
      label.setAttribute("x", label.previousSibling.x.baseVal.value + 10);
      label.setAttribute("text-anchor", "start");
    }
    const boxes = [...view.document.querySelectorAll(".target-rect[data-partition='0']")].map((box) => ({
      box, x: box.x.baseVal.value, t: view.drawn.Partitions[0].History[box.dataset.index].OriginalStart / 1e3,
    })).sort(byTime);
    const choose = (t) => {
      control("at").value = (t / 1e6).toFixed(3);
      control("link").href = `#timeline?at=${t / 1e6}`;
      const active = run.faults.filter((fault) => fault.t <= t && t <= fault.end).map((fault) => fault.text);
      control("faults").textContent = active.length ? `· active faults: ${active.join("; ")}` : "";
    };
    let scrolledTo;
    const scrollTo = ({ x, t }) => {
      view.scrollTo(x - 30 - view.innerWidth / 4, 0);
      scrolledTo = view.scrollX;
      choose(t);
    };
    view.onscroll = () => {
      if (view.scrollX !== scrolledTo) choose((boxes.find(({ x }) => x >= view.scrollX) ?? boxes.at(-1)).t);
    };
    control("at").onchange = () => scrollTo(boxes.find(({ t }) => t >= control("at").value * 1e6) ?? boxes.at(-1));
    for (const { box, t } of boxes) box.addEventListener("click", () => choose(t));
    if (!boxes.length) return;
    scrollTo((isViolation ? undefined : boxes.find(({ t }) => t >= (run.faults[0]?.t ?? 0))) ?? boxes.at(-1));
  };
}
