// What is known of the node, and the parts of the page that follow it.
import { get, problemOf, request } from "./api.js";
import { fill, h, problemBox, quiet } from "./dom.js";
import { useTimeZone } from "./format.js";

/** @type {Overview} */
export let overview;
/** @type {AccessState} */
export let access;
/** @type {Map<HTMLElement, () => void>} */
const followers = new Map();

/** @type {() => Promise<void>} */
export async function loadAccess() {
  access = await get("access");
}

/**
 * `isPatient` waits for a node that is starting.
 * @type {(isPatient?: boolean) => Promise<void>}
 */
export async function loadOverview(isPatient = true) {
  overview = await (isPatient ? get("overview") : request("overview"));
  useTimeZone(overview.timeZoneName, overview.utcOffsetMinutes);
  for (const [box, draw] of followers) {
    if (box.isConnected) draw();
    else if (box.dataset.wasShown) followers.delete(box);
    box.dataset.wasShown = "true";
  }
}

/**
 * Draws the current view again.
 * @type {() => void}
 */
export function redraw() {
  dispatchEvent(new Event("redraw"));
}

/**
 * A part that is drawn again whenever it would look different. Focus and open details stay where they are.
 * @type {(render: () => Child) => HTMLElement}
 */
export function live(render) {
  const box = h("div.stack");
  let shown = "";
  const draw = () => {
    const fresh = h("div", {}, render());
    if (fresh.innerHTML === shown) return;
    shown = fresh.innerHTML;
    // There is one heading, whatever it says now.
    const name = (/** @type {Element} */ one) => (one.matches("h1") ? "h1" : one.getAttribute("aria-label") ?? one.textContent);
    const focused = document.activeElement && box.contains(document.activeElement) && name(document.activeElement);
    const open = [...box.querySelectorAll("details[open] > summary")].map(name);
    fill(box, [...fresh.childNodes]);
    for (const one of box.querySelectorAll("a, button, summary, h1")) {
      if (one.matches("summary") && open.includes(name(one))) one.parentElement?.setAttribute("open", "");
      if (name(one) === focused && one instanceof HTMLElement) one.focus({ preventScroll: true });
    }
  };
  draw();
  followers.set(box, draw);
  return box;
}

/**
 * A part that needs answers of its own, which must not hold up the rest.
 * @type {(render: () => Promise<Child>) => HTMLElement}
 */
export function later(render) {
  const box = h("div.stack", { "aria-busy": "true" }, quiet("Loading…"));
  render()
    .catch((error) => problemBox(problemOf(error)))
    .then((content) => {
      fill(box, content);
      box.removeAttribute("aria-busy");
    });
  return box;
}

/**
 * A part with answers of its own, which are asked for again whenever a job ends.
 * @type {(render: () => Promise<Child>) => HTMLElement}
 */
export function afterJobs(render) {
  const box = h("div.stack");
  /** @type {string | undefined} */
  let known;
  const draw = () => {
    const done = overview.jobs.filter((job) => job.isDone).map((job) => job.job).join();
    if (done !== known) fill(box, later(render));
    known = done;
  };
  draw();
  followers.set(box, draw);
  return box;
}
