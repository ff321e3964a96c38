// offerReruns connects the buttons of a served page to muster serve. The server runs one command for each
// request, and answers {command, output, failed, page}.
function offerReruns(form, state, remember) {
  const result = form.querySelector("[role=status]");
  const show = (...parts) => result.replaceChildren(element("div", {}, parts));
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (form.ariaBusy) return;
    const action = event.submitter.value;
    const at = `${(state.at / 1e6).toFixed(6)}s`;
    const body = new URLSearchParams({ action, at, seed: form.elements.seed.value, machine: state.filters.node });
    form.ariaBusy = "true";
    show(aside(action === "messages" ? "Decoding. The first time, the decoder takes a minute to build." : "Running."));
    try {
      const response = await fetch(location.pathname, { method: "POST", body });
      if (!response.ok) throw new Error(await response.text());
      const { command, output, failed, page } = await response.json();
      if (action === "messages" && !failed) {
        remember();
        return location.reload();
      }
      const href = `${page}#timeline?at=${state.at / 1e6}`;
      show(page && element("p", {}, element("a", { href }, "Open the new run")),
        element("pre", { tabIndex: 0, className: failed ? "fail" : "" }, `$ ${command}\n${output}`));
    } catch (error) {
      const text = error instanceof TypeError ? "muster serve is not responding. Restart it." : error.message;
      show(element("p", { className: "notice bad" }, text));
    } finally {
      form.ariaBusy = null;
    }
  };
}
