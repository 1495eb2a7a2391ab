// Finds files in snapshots: by time, by name, and by version.
import { workCard } from "./activity.js";
import { get } from "./api.js";
import { button, show } from "./dialogs.js";
import { documentResults } from "./documents.js";
import { address, badge, fill, h, heading, notice, quiet, row, table } from "./dom.js";
import { baseName, byName, bytes, count, date, entryName, readable, seriesOf } from "./format.js";
import { select } from "./forms.js";
import { emptyState, icon } from "./icons.js";
import { restoreEverythingButton, restoresCard } from "./restoring.js";
import { download, restore, share } from "./selection.js";
import { later, live, overview } from "./state.js";

/** @type {(entry: { encodedPath: string }, snapshots: Snapshot[]) => Promise<Child>} */
async function versions({ encodedPath }, snapshots) {
  /** @type {Entry[]} */
  const found = await get(`versions?path=${encodedPath}`);
  const when = (/** @type {string | undefined} */ id) => date(snapshots.find((one) => one.id === id)?.createdAt ?? Infinity);
  return table(["Modified", "Size", "Backed up", ""], found.toReversed().map((entry) => {
    const items = [{ snapshot: entry.lastSnapshot ?? "", entry }];
    const span = entry.snapshots === 1 ? when(entry.firstSnapshot) : `${when(entry.firstSnapshot)} to ${when(entry.lastSnapshot)}`;
    return [date(entry.modified), bytes(entry.size), span, row(button("Download", () => download(items)), button("Restore…", () => restore(items)))];
  }));
}

/**
 * A list with check boxes, and what can be done with the checked items.
 * @type {(items: Item[], snapshots: Snapshot[], nameOf: (entry: Entry) => string) => HTMLElement}
 */
function selectable(items, snapshots, nameOf) {
  /** @type {(label: string) => HTMLInputElement} */
  const checkBox = (label) => /** @type {HTMLInputElement} */ (h("input", { type: "checkbox", "aria-label": label }));
  const [all, boxes] = [checkBox("Select all"), items.map(({ entry }) => checkBox(`Select ${nameOf(entry)}`))];
  const chosen = () => items.filter((_, index) => boxes[index].checked);
  const total = h("span.quiet", { role: "status" });
  const buttons = [button("Restore…", () => restore(chosen()), { class: "primary" }), button("Download", () => download(chosen())), ...(overview.friends.length ? [button("Share…", () => share(chosen()))] : [])];
  const update = () => {
    const { length } = chosen();
    [all.checked, all.indeterminate] = [length === items.length, length > 0 && length < items.length];
    total.textContent = length ? `${length} selected` : "Select files or folders";
    for (const one of buttons) one.toggleAttribute("disabled", !length);
  };
  all.addEventListener("change", () => boxes.forEach((box) => (box.checked = all.checked)));
  const rows = items.map(({ snapshot, entry }, index) => {
    const [name, isFolder] = [nameOf(entry), entry.kind === "directory"];
    const label = isFolder ? h("a", { href: address("restore", { snapshot, path: entry.encodedPath }) }, name) : h("span", {}, name, entry.target && h("span.quiet", {}, ` (link to ${entry.target})`));
    return h("tr", {}, h("td", {}, boxes[index]), h("th", { scope: "row" }, h("div", {}, icon(isFolder ? "folder" : "file"), label)),
      h("td", { "data-folder": isFolder && entry.encodedPath }, entry.kind === "file" ? bytes(entry.size) : ""), h("td", {}, date(entry.modified)),
      h("td", {}, !isFolder && button("Versions", () => show(`Versions of ${entryName(entry)}`, later(() => versions(entry, snapshots))), { class: "link", "aria-label": `Versions of ${name}` })));
  });
  const heads = [all, "Name", "Size", "Modified", h("span.spoken", {}, "Versions")].map((title) => h("th", { scope: "col" }, title));
  update();
  return h("div", { onchange: update }, h("table.files", {}, h("thead", {}, h("tr", {}, heads)), h("tbody", {}, rows)), h("div.row.selection", {}, buttons, total));
}

/** @type {(snapshot: Snapshot, path: string) => HTMLElement} */
function breadcrumbs({ id, roots }, path) {
  const names = path.split("/").filter(Boolean);
  const steps = names.map((_, index) => `/${names.slice(0, index + 1).join("/")}`);
  const first = Math.max(0, steps.findIndex((step) => roots.includes(readable(step))));
  const links = steps.slice(first).map((step, index) =>
    h("li", {}, h("a", { href: address("restore", { snapshot: id, path: step }) }, readable(index ? baseName(step) : step))));
  return h("nav", { "aria-label": "Folder" }, h("ol.crumbs", {}, h("li", {}, h("a", { href: address("restore", { snapshot: id }) }, "All folders")), links));
}

/** @type {(snapshot: string, path: string, shown: number) => HTMLElement} */
function wholeFolder(snapshot, path, shown) {
  const items = [{ snapshot, entry: { kind: "directory", path: readable(path), encodedPath: path, size: 0, modified: 0 } }];
  return notice("note", h("p", {}, `This folder has more than one page. “Select all” covers only the ${count(shown, "item")} shown here.`),
    row(button("Restore the whole folder…", () => restore(items)), button("Download the whole folder", () => download(items))));
}

/**
 * Adding up a large folder takes a while, so the list does not wait for it.
 * @type {(list: HTMLElement, answer: Promise<{ encodedPath: string, files: number, bytes: number }[]>) => Promise<void>}
 */
async function showSizes(list, answer) {
  const sizes = new Map((await answer.catch(() => [])).map((size) => [size.encodedPath, size]));
  for (const cell of list.querySelectorAll("td")) {
    const size = sizes.get(cell.dataset.folder ?? "");
    if (size) fill(cell, h("span", { title: count(size.files, "file") }, bytes(size.bytes)));
  }
}

/** @type {(snapshot: Snapshot, query: URLSearchParams, snapshots: Snapshot[]) => Promise<Child>} */
async function folder({ id }, query, snapshots) {
  const [path, after] = [query.get("path"), query.get("after")];
  // They are encoded already, and come from the address bar.
  const parameters = Object.entries({ path, after }).filter(([, value]) => value).map(([key, value]) => `${key}=${value?.replace(/[&#+]/g, encodeURIComponent)}`);
  /** @type {{ entries: Entry[], next?: string }} */
  const { entries, next } = await get(`snapshots/${id}/entries?${parameters.join("&")}`);
  if (!entries.length) return quiet("This folder is empty.");
  const sorted = entries.toSorted((one, other) => Number(other.kind === "directory") - Number(one.kind === "directory") || byName(entryName(one), entryName(other)));
  const list = selectable(sorted.map((entry) => ({ snapshot: id, entry })), snapshots, (entry) => (path ? entryName(entry) : readable(entry.encodedPath)));
  if (sorted[0].kind === "directory") showSizes(list, get(`snapshots/${id}/sizes?${parameters.join("&")}`));
  return [
    path && (next || after) && wholeFolder(id, path, entries.length),
    list,
    path && (next || after) && row(after && h("a.button", { href: address("restore", { snapshot: id, path }) }, "First page"),
      next && h("a.button", { href: address("restore", { snapshot: id, path, after: entries[entries.length - 1].encodedPath }) }, "Next page")),
  ];
}

/** @type {(pattern: string, snapshots: Snapshot[]) => Promise<Child>} */
async function results(pattern, snapshots) {
  /** @type {{ entries: Entry[], found: number, snapshots: number }} */
  const report = await get("find", { for: pattern });
  const places = new Map(snapshots.map((one, index) => [one.id, index]));
  const oldestFirst = report.entries.toSorted((one, other) => (places.get(one.lastSnapshot ?? "") ?? 0) - (places.get(other.lastSnapshot ?? "") ?? 0));
  const newest = new Set(new Map(oldestFirst.map((entry) => [entry.encodedPath, entry])).values());
  const items = report.entries.filter((entry) => newest.has(entry)).map((entry) => ({ snapshot: entry.lastSnapshot ?? "", entry }));
  const cut = report.found > report.entries.length ? " There are more; narrow the search." : "";
  return [
    h("p", { role: "status" }, `${count(items.length, "match", "matches")} in ${count(report.snapshots, "snapshot")}${items.length ? ", each in its newest version" : ""}.${cut} `,
      h("a", { href: address("restore", { for: pattern, inside: "1" }) }, "Search inside documents"), " · ",
      h("a", { href: address("restore") }, "Back to folders")),
    items.length > 0 && selectable(items, snapshots, (entry) => readable(entry.encodedPath)),
  ];
}

/** @type {(snapshot: Snapshot, snapshots: Snapshot[], path: string | null) => Child} */
function timeFields(snapshot, snapshots, path) {
  const newest = new Map(snapshots.map((one) => [seriesOf(one), one.id]));
  const own = snapshots.filter((one) => seriesOf(one) === seriesOf(snapshot)).toReversed();
  const series = select("Backup", "series", [...newest].map(([name, id]) => [id, name]), newest.get(seriesOf(snapshot)));
  const times = select("As it was on", "snapshot", own.map((one, index) => [one.id, `${date(one.createdAt)}${index ? "" : " (newest)"}`]), snapshot.id);
  /** @type {(field: HTMLElement, rest: Record<string, string>) => void} */
  const follow = (field, rest) => field.addEventListener("change", () => {
    location.hash = address("restore", { snapshot: field.querySelector("select")?.value ?? "", ...rest });
  });
  follow(series, {});
  follow(times, path ? { path } : {});
  return [series, times];
}

/**
 * A path that is not plain text comes in quotes, and is found by its name instead.
 * @type {(path: string, snapshots: Snapshot[]) => Child}
 */
function versionsButton(path, snapshots) {
  const open = () => show(`Versions of ${baseName(path)}`, later(() => versions({ encodedPath: encodeURIComponent(path) }, snapshots)));
  return path.startsWith("/") && button("Versions", open, { class: "link", "aria-label": `Versions of ${baseName(path)}` });
}

/** @type {(pattern: string, isInside: boolean) => HTMLElement} */
function searchField(pattern, isInside) {
  const label = isInside ? "Search inside documents" : "Search all snapshots";
  const field = /** @type {HTMLInputElement} */ (h("input", { name: "for", type: "search", value: pattern, required: true, placeholder: label, "aria-label": label }));
  const onsubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    location.hash = address("restore", { for: field.value, ...(isInside && { inside: "1" }) });
  };
  return h("form.search", { role: "search", onsubmit }, field, h("button", { "aria-label": "Search" }, icon("search")));
}

/** @type {LoadingView} */
export async function restoreView(query) {
  /** @type {Snapshot[]} */
  const snapshots = await get("snapshots");
  if (!snapshots.length) {
    return [heading("Restore", null), emptyState("restore", "Nothing to restore yet", "Your files appear here after the first backup.", h("a.button", { href: address("backups") }, "Open Backups"))];
  }
  const [pattern, wanted, path] = [query.get("for"), query.get("snapshot"), query.get("path")];
  const snapshot = wanted ? snapshots.find((one) => one.id === wanted) : snapshots.findLast((one) => one.set) ?? snapshots.at(-1);
  if (!snapshot) throw new Error("this snapshot has been forgotten");
  const content = h("section.card");
  if (pattern && query.has("inside")) fill(content, later(() => documentResults(pattern, (file) => versionsButton(file, snapshots))));
  else if (pattern) fill(content, later(() => results(pattern, snapshots)));
  else {
    fill(content, h("div.columns", {}, timeFields(snapshot, snapshots, path)),
      snapshot.problems > 0 && h("p", {}, badge("attention", `${count(snapshot.problems, "file")} could not be saved in this snapshot`)),
      h("header", {}, breadcrumbs(snapshot, path ?? ""), snapshots.length > 1 && h("a", { href: address("restore/compare", { to: snapshot.id }) }, "Compare with another snapshot")),
      later(() => folder(snapshot, query, snapshots)));
  }
  return [heading("Restore", null, restoreEverythingButton(), searchField(pattern ?? "", query.has("inside"))), live(() => workCard((title) => /^(Restor|Indexing|Download)/.test(title))), content, restoresCard()];
}
