// offerReruns connects the buttons of a served page to muster serve. The server runs one command for each
// request, and ends its answer with {command, output, failed, page}.
function offerReruns(form, state, remember) {
  const result = form.querySelector("[role=status]");
  const show = (...parts) => result.replaceChildren(element("div", {}, parts));
  // Enter would otherwise press the first button, and fork the run.
  form.onkeydown = ({ key, target }) => {
    const own = key === "Enter" && target.name && form.querySelector(`button[value=${target.name}]`);
    if (!own) return true;
    form.requestSubmit(own);
    return false;
  };
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (form.ariaBusy) return;
    const action = event.submitter.value;
    const moment = state.at / 1e6;
    const at = `${moment.toFixed(6)}s`;
    const body = new URLSearchParams({
      ...Object.fromEntries(new FormData(form)), action, at, machine: state.filters.node,
    });
    const request = new AbortController();
    const elapsed = element("span", { ariaHidden: "true" });
    const printed = element("pre", { hidden: true });
    const began = Date.now();
    const clock = setInterval(() => { elapsed.textContent = ` for ${seconds((Date.now() - began) * 1e3, 0)}`; }, 1000);
    form.ariaBusy = "true";
    show(element("p", { className: "controls" }, element("progress"), element("span", {}, "Running", elapsed),
      element("button", { type: "button", onclick: () => request.abort() }, "Stop")), printed);
    try {
      const response = await fetch(location.pathname, { method: "POST", body, signal: request.signal });
      if (!response.ok) throw new Error(await response.text());
      const { command, output, failed, page } = await resultOf(response, (text) => {
        printed.hidden = false;
        printed.append(text);
      });
      if (action === "messages" && !failed) {
        remember();
        return location.reload();
      }
      show(page && element("p", {}, element("a", { href: `${page}#timeline?at=${moment}` }, "Open the new run")),
        element("pre", { tabIndex: 0, className: failed ? "fail" : "" }, `$ ${command}\n${output}`));
      if (page) linkForks();
    } catch (error) {
      const text = error instanceof TypeError ? "muster serve is not responding. Restart it." : error.message;
      show(request.signal.aborted ? aside("Stopped.") : element("p", { className: "notice bad" }, text));
    } finally {
      clearInterval(clock);
      form.ariaBusy = null;
    }
  };
  linkForks();
}

// askAbout makes the form's questions refer to the machine and the instance of a mark.
function askAbout(form, { node, item }) {
  const { stacks, instance } = form.elements;
  if ([...stacks?.options ?? []].some(({ value }) => value === node)) stacks.value = node;
  if (instance && item) instance.value = item.address;
}

// resultOf returns the last of a response's JSON lines. It passes the strings before it to progress as they arrive.
async function resultOf(response, progress) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ""; ;) {
    const { value, done } = await reader.read();
    if (done) throw new TypeError("the response has no result");
    const lines = (rest + value).split("\n");
    rest = lines.pop();
    for (const sent of lines.map((line) => parse(line))) {
      if (typeof sent !== "string") return sent;
      progress(sent);
    }
  }
}

// linkForks shows links to the run's forks, and to the run from which it was forked.
async function linkForks() {
  const links = await (await fetch(`${location.pathname}?forks`)).json();
  part("forks").hidden = !links.length;
  part("forks").replaceChildren(element("span", {},
    links.map(({ Text, Page }, i) => [i ? ", " : "Open ", element("a", { href: Page }, Text)]), "."));
}
