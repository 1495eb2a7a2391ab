// Changes to the configuration file.
import { ApiError, get, pause } from "./api.js";
import { act, ask, toast } from "./dialogs.js";
import { h } from "./dom.js";
import { loadOverview } from "./state.js";

/** @typedef {{ name?: string, values?: Values, secret?: string }} Change */

/** @type {() => Promise<Settings>} */
export function loadSettings() {
  return get("settings");
}

/**
 * Only what differs is written, so that the rest of the file keeps its spelling.
 * @type {(values: Values, old: Values) => Values}
 */
export function differences(values, old) {
  return Object.fromEntries(Object.entries(values).filter(([key, words]) => words.join("\n") !== (old[key] ?? []).join("\n")));
}

/** @type {(settings: Settings, change: Change) => string} */
function affected(settings, { name, values = {} }) {
  const sections = [...settings.sets, ...settings.channels].filter((section) => section.name === name);
  return JSON.stringify(name ? sections : Object.keys(values).map((key) => settings.values[key]));
}

/** @type {(route: string, change: Change) => Promise<void>} */
async function confirmUploads(route, change) {
  const isRedundancy = Object.keys(change.values ?? {}).some((key) => /(quorum|pieces)$/.test(key));
  if (!isRedundancy || !["settings", "sets/edit"].includes(route)) return;
  /** @type {{ uploads?: string }} */
  const { uploads } = await act("settings/preview", change);
  if (uploads) await ask("Upload more replicas?", h("p", {}, `After this change, ${uploads}.`), "Save", () => Promise.resolve());
}

/**
 * Saves a change that is based on `base`. Another's edit elsewhere in the file is no obstacle.
 * @type {(route: string, change: Change, base: Settings) => Promise<void>}
 */
export async function submit(route, change, base) {
  const fresh = await loadSettings();
  if (affected(fresh, change) !== affected(base, change)) {
    throw new ApiError({ message: "this was changed by someone else meanwhile; nothing was saved", hint: "reload the web UI to see that change, then make yours again" }, 409);
  }
  await confirmUploads(route, change);
  await act(route, { ...change, revision: fresh.revision });
}

/**
 * Returns when the node runs with the file as it is.
 * @type {() => Promise<void>}
 */
export async function applied() {
  let settings = await loadSettings();
  while (settings.isApplying) {
    await pause(300);
    settings = await loadSettings();
  }
  if (settings.problem) throw new Error(settings.problem);
  await loadOverview();
}

/** @type {(route: string, change: Change, base: Settings) => Promise<void>} */
export async function save(route, change, base) {
  if (change.values && !Object.keys(change.values).length && !change.secret) return;
  await submit(route, change, base);
  await applied();
  toast("Saved");
}
