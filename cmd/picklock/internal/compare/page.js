"use strict";
// The page works without this. It lets Esc close the panel of a cell, and returns the focus to that cell, also after Back.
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
  });
  addEventListener("hashchange", follow);
  addEventListener("pageshow", follow);
})();
