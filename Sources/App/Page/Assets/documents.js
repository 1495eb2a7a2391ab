// Searches inside the documents of each vault.
import { ApiError, get, post } from "./api.js";
import { ask, button, start } from "./dialogs.js";
import { address, h, notice, prose, quiet, row } from "./dom.js";
import { date } from "./format.js";
import { afterJobs } from "./state.js";

/** @typedef {{ passages: { path: string, text: string }[], warning?: string, backedUpAt?: number }} Found */
/** @typedef {(path: string) => Child} FileActions */

/** @type {(vault: string) => Promise<void>} */
function index(vault) {
  return start("vaults/index", { vault }, `Indexing ${vault}`);
}

/** @type {(vault: string) => Child} */
function indexOffer(vault) {
  const warning = "This downloads the vault's documents, and keeps their text unencrypted on this machine. The index then follows new backups.";
  const confirm = () => ask(`Index ${vault}?`, h("p", {}, warning), "Index", () => index(vault));
  return [quiet("This vault has no indexed text."), row(button("Index…", confirm, { "aria-label": `Index ${vault}` }))];
}

/** @type {(vault: string, question: string, actions: FileActions) => Promise<Child>} */
async function passages(vault, question, actions) {
  /** @type {Found} */
  let found;
  try {
    found = await post(`vaults/${encodeURIComponent(vault)}/ask`, { question, answer: false });
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return indexOffer(vault);
    throw error;
  }
  const age = found.backedUpAt ? `Searched the backup of ${date(found.backedUpAt)}.` : "The index may be old or incomplete.";
  return [
    quiet(age, " ", button("Update the index", () => index(vault), { class: "link", "aria-label": `Update the index of ${vault}` })),
    found.warning && notice("note", prose(found.warning)),
    found.passages.length
      ? found.passages.map(({ path, text }) => h("div", {}, row(h("strong", {}, path), actions(path)), h("p.lines", {}, text)))
      : h("p", {}, "No passage matches."),
  ];
}

/** @type {(question: string, actions: FileActions) => Promise<Child>} */
export async function documentResults(question, actions) {
  /** @type {Vault[]} */
  const vaults = await get("vaults");
  return [
    h("p", {}, "The best passages in the newest backups. ", h("a", { href: address("restore", { for: question }) }, "Search file names")),
    vaults.map(({ name }) => [h("h2", {}, `Vault ${name}`), afterJobs(() => passages(name, question, actions))]),
  ];
}
