// Chooses a folder of the node's machine.
import { get, problemOf } from "./api.js";
import { ask } from "./dialogs.js";
import { fill, h, problemBox, quiet } from "./dom.js";
import { byName, count } from "./format.js";
import { input } from "./forms.js";
import { icon } from "./icons.js";

/** @type {(path: string) => Promise<Folder>} */
function loadFolder(path) {
  return get("folders", { path });
}

/** @type {(start: string) => Promise<string>} */
export function pickFolder(start) {
  const field = input("Folder", "path", { value: start, required: true, pattern: "/.*" }, "Choose below, or type a path.");
  const [typed, list] = [/** @type {HTMLInputElement} */ (field.querySelector("input")), h("div.picker")];
  /** @type {(name: string, path: string, label?: string) => HTMLElement} */
  const entry = (name, path, label) =>
    // The second click of a double click would land in the folder that the first has opened.
    h("button", { type: "button", "aria-label": label, onclick: (/** @type {Event} */ event) => /** @type {UIEvent} */ (event).detail < 2 && open(path, true) }, icon("folder"), name);
  // A text field drops the line breaks that a name may have.
  let opened = { path: start, shown: start };
  /** @type {(path: string, takesFocus: boolean) => Promise<void>} */
  async function open(path, takesFocus) {
    typed.value = path;
    opened = { path, shown: typed.value };
    const prefix = path.replace(/\/*$/, "/");
    const up = prefix !== "/" && entry("..", prefix.replace(/\/[^/]*\/$/, "") || "/", "Parent folder");
    const content = await loadFolder(path).then(
      ({ folders, unlisted }) => [
        folders.toSorted((one, other) => Number(one[0] === ".") - Number(other[0] === ".") || byName(one, other)).map((name) => entry(name, prefix + name)),
        !folders.length && quiet("No folders in here."),
        unlisted > 0 && quiet(`${count(unlisted, "more folder")} not listed, but included if you choose this one.`),
      ],
      (error) => problemBox(problemOf(error)));
    if (opened.path !== path) return;
    fill(list, up, content);
    if (takesFocus) list.querySelector("button")?.focus();
  }
  open(start, false);
  return ask("Choose a folder", [field, list], "Choose", () => (typed.value === opened.shown ? opened.path : typed.value).replace(/(.)\/+$/, "$1"));
}
