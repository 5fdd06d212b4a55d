"use strict";
// The page works without this. It lets Esc close the panel of a cell, and returns the focus to that cell, also after Back.
// Tab stays in an open panel, and the flaws that were unfolded stay so after Back.
(() => {
  let open = null, opener = null;
  const follow = () => {
    const panel = document.getElementById(decodeURIComponent(location.hash.slice(1)));
    if (open && !panel) {
      (opener?.hash === open ? opener : document.querySelector(`#table a[href="${CSS.escape(open)}"]`))?.focus();
    }
    open = panel?.matches(".cell") ? location.hash : null;
    if (open) panel.focus();
  };
  document.addEventListener("click", (event) => {
    opener = event.target.closest("#table a") ?? opener;
  });
  document.addEventListener("keydown", (event) => {
    if (event.key === "Escape") document.querySelector(".cell:target .close")?.click();
    const links = [...document.querySelectorAll(".cell:target a")];
    if (event.key !== "Tab" || links.length === 0) return;
    const at = links.indexOf(document.activeElement);
    event.preventDefault();
    links.at(event.shiftKey ? Math.max(at, 0) - 1 : (at + 1) % links.length).focus();
  });
  const flaws = [...document.querySelectorAll("#flaws details")];
  history.state?.unfolded?.forEach((isOpen, i) => { if (flaws[i]) flaws[i].open = isOpen; });
  for (const flaw of flaws) {
    flaw.addEventListener("toggle", () => history.replaceState({ unfolded: flaws.map((d) => d.open) }, ""));
  }
  addEventListener("hashchange", follow);
  addEventListener("pageshow", follow);
})();
