"use strict";
// The page works without this. It lets Esc close the panel of a cell, and returns the focus to that cell.
(() => {
  let opener = null;
  document.addEventListener("click", (event) => {
    opener = event.target.closest("#table a") ?? opener;
  });
  document.addEventListener("keydown", (event) => {
    if (event.key === "Escape") document.querySelector(".cell:target .close")?.click();
  });
  addEventListener("hashchange", () => {
    if (location.hash === "#-") opener?.focus();
  });
})();
