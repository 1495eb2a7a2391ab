// What changed between two snapshots.
import { get } from "./api.js";
import { button } from "./dialogs.js";
import { address, card, h, heading, quiet, table } from "./dom.js";
import { bytes, count, date, readable, seriesOf } from "./format.js";
import { select } from "./forms.js";
import { restore } from "./selection.js";
import { later } from "./state.js";

/** @type {(from: string, to: string) => Promise<Child>} */
async function differences(from, to) {
  /** @type {{ report: Record<string, number>, entries: Entry[] }} */
  const { report, entries } = await get("compare", { from, to });
  const kinds = [["Removed", "removed", "removed"], ["Changed", "content", "changed"], ["Added", "added", "added"], ["Only owner, mode or time changed", "attributes", "touched"]];
  const cards = kinds.filter(([, , total]) => report[total] > 0).map(([title, change, total]) => {
    const shown = entries.filter((entry) => entry.change === change);
    const rows = shown.map((entry) => {
      const name = readable(entry.encodedPath) + (entry.kind === "directory" ? "/" : "") + (entry.isLeftOut ? " (not backed up; it may still exist)" : "");
      const isGone = change === "removed" || (change !== "added" && entry.kind !== "directory");
      const back = isGone && button("Restore…", () => restore([{ snapshot: from, entry }]), { class: "link", "aria-label": `Restore the earlier ${name}` });
      return [name, entry.kind === "file" ? bytes(entry.size) : "", back];
    });
    return card(`${title}: ${count(report[total], "item")}`, [table(["Path", "Size", ""], rows), report[total] > shown.length && quiet(`These are the first ${shown.length}.`)]);
  });
  return cards.length ? cards : h("section.card", {}, quiet("Nothing has changed."));
}

/** @type {LoadingView} */
export async function compareView(query) {
  /** @type {Snapshot[]} */
  const snapshots = (await get("snapshots")).toReversed();
  const to = snapshots.find((one) => one.id === query.get("to"));
  if (!to) throw new Error("this snapshot has been forgotten");
  const earlier = snapshots.slice(snapshots.indexOf(to) + 1).find((one) => seriesOf(one) === seriesOf(to));
  const from = snapshots.find((one) => one.id === query.get("from")) ?? earlier ?? to;
  const options = snapshots.map((one) => [one.id, `${date(one.createdAt)}, ${seriesOf(one)}`]);
  const fields = [select("From", "from", options, from.id), select("To", "to", options, to.id)];
  const onchange = () => {
    const [first, second] = fields.map((field) => field.querySelector("select")?.value ?? "");
    location.hash = address("restore/compare", { from: first, to: second });
  };
  return [
    heading("Changes", "“Restore” brings back the version of the first snapshot.", h("a.button", { href: address("restore", { snapshot: to.id }) }, "Back to the files")),
    h("section.card", {}, h("div.columns", { onchange }, fields)), later(() => differences(from.id, to.id)),
  ];
}
