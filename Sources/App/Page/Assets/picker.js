// Chooses a folder of the node's machine.
import { get, problemOf } from "./api.js";
import { ask } from "./dialogs.js";
import { fill, h, problemBox, quiet } from "./dom.js";
import { count } from "./format.js";
import { input } from "./forms.js";
import { icon } from "./icons.js";

/** @type {(path: string) => Promise<Folder>} */
export function loadFolder(path) {
  return get("folders", { path });
}

/** @type {(start: string) => Promise<string>} */
export function pickFolder(start) {
  const field = input("Folder", "path", { value: start, required: true, pattern: "/.*" }, "Choose below, or type a path.");
  const [typed, list] = [/** @type {HTMLInputElement} */ (field.querySelector("input")), h("div.picker")];
  /** @type {(name: string, path: string, label?: string) => HTMLElement} */
  const entry = (name, path, label) =>
    h("button", { type: "button", "aria-label": label, onclick: () => open(path, true) }, icon("folder"), name);
  /** @type {(path: string, takesFocus: boolean) => Promise<void>} */
  async function open(path, takesFocus) {
    typed.value = path;
    const prefix = path.replace(/\/*$/, "/");
    const up = prefix !== "/" && entry("..", prefix.replace(/\/[^/]*\/$/, "") || "/", "Parent folder");
    const content = await loadFolder(path).then(
      ({ folders, unlisted }) => [
        folders.map((name) => entry(name, prefix + name)),
        !folders.length && quiet("No folders in here."),
        unlisted > 0 && quiet(`${count(unlisted, "more folder")} not listed; type the path.`),
      ],
      (error) => problemBox(problemOf(error)));
    if (typed.value !== path) return;
    fill(list, up, content);
    if (takesFocus) list.querySelector("button")?.focus();
  }
  open(start, false);
  return ask("Choose a folder", [field, list], "Choose", (answers) => answers.exact("path").replace(/(.)\/+$/, "$1"));
}
