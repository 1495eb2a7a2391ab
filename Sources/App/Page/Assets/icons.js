// Line drawings on a grid of 24. They only accompany words, so screen readers skip them.
import { h } from "./dom.js";

const SHIELD = "M12 3l7.5 3v5.5c0 4.6-3 8-7.5 9.5-4.5-1.5-7.5-4.9-7.5-9.5V6z";
const PATHS = {
  overview: "M4 11l8-7 8 7M6 9.5V20h4.5v-5h3v5H18V9.5",
  backups: "M4 5h16v4H4zM5.5 9v10h13V9M10 13h4",
  restore: "M4.5 12a7.5 7.5 0 1 0 2.4-5.5L4.5 9M4.5 4.5V9H9M12 8v4.5l3 1.5",
  friends: "M9 11a3 3 0 1 0 0-6 3 3 0 0 0 0 6zM3 19c.5-3.2 2.8-5 6-5s5.5 1.8 6 5M16 5.3a3 3 0 0 1 0 5.4M18 14.4c1.7.8 2.7 2.4 3 4.6",
  sharing: "M12 15V4M8 7.5L12 4l4 3.5M7 11H5v9h14v-9h-2",
  settings: "M4 7h9M17 7h3M4 17h3M11 17h9M15 5a2 2 0 1 0 0 4 2 2 0 0 0 0-4zM9 15a2 2 0 1 0 0 4 2 2 0 0 0 0-4z",
  good: `${SHIELD}M8.8 12l2.3 2.3 4.2-4.6`,
  note: "M12 3.5a8.5 8.5 0 1 0 0 17 8.5 8.5 0 0 0 0-17zM12 11v5M12 8v.1",
  attention: "M12 4l9 15.5H3zM12 10v4.5M12 17v.1",
  loss: `${SHIELD}M9.5 9.5l5 5M14.5 9.5l-5 5`,
  folder: "M3.5 6h6l2 2.5h9V19h-17z",
  file: "M6 3.5h8l4 4v13H6zM14 3.5v4h4",
  add: "M12 5v14M5 12h14",
  search: "M10.5 4.5a6 6 0 1 0 0 12 6 6 0 0 0 0-12zM15 15l5 5",
  leave: "M10 4H5v16h5M15 8l4 4-4 4M19 12H9",
};

/** @type {(name: keyof typeof PATHS) => HTMLElement} */
export function icon(name) {
  return h("svg.icon", { viewBox: "0 0 24 24", "aria-hidden": "true" }, h("path", { d: PATHS[name] }));
}

/**
 * Three peers on a ring, whose tail makes it a Q.
 * @type {() => HTMLElement}
 */
export function mark() {
  const peers = [[16, 5.5], [6.9, 21.25], [25.1, 21.25]].map(([cx, cy]) => h("circle.peer", { cx, cy, r: 3.6 }));
  const ring = [h("circle", { cx: 16, cy: 16, r: 10.5 }), h("path", { d: "M18.5 17.4l11.5 6.7" })];
  return h("span.mark", {}, h("svg", { viewBox: "0 0 32 32", "aria-hidden": "true" }, ring, peers), "Quloud");
}

/** @type {(name: keyof typeof PATHS, title: string, text: string, ...actions: Child[]) => HTMLElement} */
export function emptyState(name, title, text, ...actions) {
  return h("div.empty", {}, icon(name), h("h2", {}, title), h("p.quiet", {}, text), h("div.row", {}, actions));
}
