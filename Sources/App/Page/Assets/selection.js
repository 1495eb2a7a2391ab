// What can be done with files that were selected in a snapshot.
import { pause, post } from "./api.js";
import { act, ask, copyable, show, waitFor } from "./dialogs.js";
import { h, notice, prose, quiet } from "./dom.js";
import { askFor } from "./features.js";
import { count, entryName } from "./format.js";
import { choice, input, option, textArea } from "./forms.js";
import { restoreSelections } from "./restoring.js";

/**
 * Search results may come from several snapshots.
 * @type {(items: Item[]) => { snapshot: string, paths: string[] }[]}
 */
function bySnapshot(items) {
  return [...new Set(items.map((item) => item.snapshot))].map((snapshot) => ({
    snapshot, paths: items.filter((item) => item.snapshot === snapshot).map((item) => item.entry.encodedPath),
  }));
}

/** @type {(items: Item[]) => string} */
function nameOf(items) {
  return items.length === 1 ? entryName(items[0].entry) : count(items.length, "item");
}

/** @type {(items: Item[]) => Promise<void>} */
export async function download(items) {
  const formats = [["zip", "Zip", "Opens on Windows and macOS."], ["tar", "Tar", "Keeps owners, permissions and hard links."]];
  const isFile = items.length === 1 && ["file", "hardLink"].includes(items[0].entry.kind);
  const format = isFile ? undefined : await ask(`Download ${nameOf(items)}`, choice("Archive", "format", formats), "Download", (answers) => answers.text("format"));
  for (const selection of bySnapshot(items)) {
    /** @type {{ address: string, warnings: string[] }} */
    const { address, warnings } = await waitFor(`Preparing the download of ${nameOf(items)}`,
      "The node is reading the backup. That can take minutes if a store or a member is slow or does not respond.",
      (signal) => post("download", { ...selection, format }, signal));
    if (warnings.length) await ask("This snapshot has faults", warnings.map((warning) => notice("attention", prose(warning))), "Download anyway", () => true);
    h("a", { href: `.${address}`, download: "" }).click();
    await pause(200);
  }
}

/** @type {(items: Item[]) => Promise<void>} */
export function restore(items) {
  // Someone who picks one file wants that version of it. Among many, newer work is easily overlooked.
  const isFile = items.length === 1 && items[0].entry.kind !== "directory";
  return restoreSelections(nameOf(items), bySnapshot(items), isFile ? "overwrite" : "keep", isFile);
}

/** @type {(items: Item[]) => Promise<void>} */
export async function share(items) {
  const [selection, ...others] = bySnapshot(items);
  if (others.length) throw new Error("a share holds files of one snapshot, but these come from several");
  /** @type {Outcome<{ words?: string[], sealed?: string, cardWords?: string[], warnings?: string[] }>} */
  const { report } = await ask(`Share ${nameOf(items)}`, [
    input("For whom?", "recipient", {}, "Only for your own list of shares."),
    textArea("Their contact card (optional)", "card", "", { rows: 2 }, "With a card, nobody else can use the code. They find theirs under Sharing."),
    option("Make a separate copy", "reseal", {}, "Uses more space, but nothing can be read after you end the share."),
  ], "Share", (answers) =>
    act("shares/create", { ...selection, recipient: answers.text("recipient"), card: answers.text("card") || undefined, reseal: answers.has("reseal") }));
  askFor("sharing");
  await show("The share is ready", copyable(report.sealed ?? report.words?.join(" ") ?? ""),
    ...(report.warnings ?? []).map((warning) => notice("attention", prose(warning))),
    notice("attention", report.sealed ? `Compare the card's words by phone: ${report.cardWords?.join(" ")}.` : "Anyone in your network who has these words can read the files."),
    quiet("The code is shown only once. The recipient opens it under Sharing, where you can also end the share."));
}
