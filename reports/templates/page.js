// Conveniences: copying a command, filtering a table, unfolding the target of a link.
// Without JavaScript their controls stay hidden.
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
