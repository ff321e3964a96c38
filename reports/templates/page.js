// Conveniences: copying a command, filtering a table, unfolding the target of a link, keeping wide content
// readable. Without JavaScript their controls stay hidden.
document.querySelectorAll("[data-copy]").forEach((button) => {
  const source = document.getElementById(button.dataset.copy);
  button.hidden = false;
  button.addEventListener("click", async () => {
    try {
      await navigator.clipboard.writeText(source.textContent);
      button.textContent = "Copied";
    } catch {
      getSelection().selectAllChildren(source);
      button.textContent = "Selected";
    }
    setTimeout(() => { button.textContent = "Copy"; }, 1500);
  });
});
document.querySelectorAll("[data-filter]").forEach((input) => {
  const rows = Array.from(document.getElementById(input.dataset.filter).rows);
  input.hidden = false;
  input.addEventListener("input", () => {
    const words = input.value.toLowerCase().split(/\s+/);
    rows.forEach((row) => {
      const text = row.textContent.toLowerCase();
      row.hidden = !words.every((word) => text.includes(word));
    });
  });
});
addEventListener("click", ({ target }) => {
  const id = target.closest('a[href^="#"]')?.hash.slice(1);
  const folded = id && document.getElementById(id)?.closest("details");
  if (folded) folded.open = true;
});
// Many browsers hide their scroll bars, so a frame says when some of its content is out of sight.
document.querySelectorAll(".scroll, .stack").forEach((frame) => {
  const hint = () => requestAnimationFrame(() => {
    const cut = frame.scrollWidth - frame.clientWidth;
    if (cut <= 1) delete frame.dataset.more;
    else frame.dataset.more = frame.scrollLeft < cut - 1 ? "scroll for more →" : "← scroll for more";
  });
  frame.addEventListener("scroll", hint);
  new ResizeObserver(hint).observe(frame);
  new MutationObserver(hint).observe(frame, { childList: true, subtree: true });
});
// The badges of evidence that is close in time move aside, and take more rows if one is too short.
document.querySelectorAll(".canvas.marked").forEach((canvas) => {
  const marks = Array.from(canvas.querySelectorAll(".mark"));
  const spread = () => {
    const room = Math.max(...marks.map((mark) => mark.firstElementChild.offsetWidth)) + 2;
    const rows = Math.ceil(marks.length / Math.max(1, Math.floor(canvas.clientWidth / room)));
    marks.sort((a, b) => a.offsetLeft - b.offsetLeft);
    const places = [];
    marks.forEach((mark, i) => {
      const last = canvas.clientWidth - room / 2 - room * Math.floor((marks.length - 1 - i) / rows);
      places.push(Math.min(last, Math.max(mark.offsetLeft, (places[i - rows] ?? -room / 2) + room)));
    });
    const shifts = marks.map((mark, i) => places[i] - mark.offsetLeft);
    marks.forEach((mark, i) => {
      mark.style.setProperty("--shift", `${shifts[i]}px`);
      mark.style.setProperty("--row", i % rows);
    });
    canvas.style.setProperty("--rows", rows);
  };
  new ResizeObserver(() => canvas.clientWidth && requestAnimationFrame(spread)).observe(canvas);
});
