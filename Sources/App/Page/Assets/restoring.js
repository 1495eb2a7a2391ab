// Puts files back: where, what that would change, and how to take it back.
import { get, post } from "./api.js";
import { act, ask, button, copyable, toast } from "./dialogs.js";
import { loadDisks } from "./disks.js";
import { card, h, more, notice, quiet, table } from "./dom.js";
import { bytes, count, date } from "./format.js";
import { choice, input, onlyIf, option, textArea } from "./forms.js";
import { pickFolder } from "./picker.js";
import { loadSettings } from "./saving.js";
import { access, afterJobs, loadOverview, redraw } from "./state.js";

/**
 * A field for a folder, which proposes one on the emptiest disk.
 * @type {(settings: Settings, name: string, help: string) => Promise<Child>}
 */
async function folderField(settings, name, help) {
  const disks = settings.helperFolders ? await loadDisks() : [];
  const value = disks.length ? `${disks[0].path}/${name}` : settings.restoreFolder;
  const field = input("Folder on the node's machine", "target", { value, required: true, pattern: "/.*" }, help);
  const target = /** @type {HTMLInputElement} */ (field.querySelector("input"));
  const browse = button("Browse…", async () => (target.value = await pickFolder(disks[0]?.path ?? target.value)));
  return [field, h("div", {}, browse), disks.length > 0 && h("p.help", {}, `Free: ${disks.map((disk) => `${bytes(disk.freeBytes)} on ${disk.path}`).join(", ")}.`)];
}

/** @type {(label: string, groups: ChangeGroup[]) => Child} */
function changeLine(label, groups) {
  const [number, size] = [groups.reduce((sum, one) => sum + one.count, 0), groups.reduce((sum, one) => sum + one.bytes, 0)];
  const paths = groups.flatMap((one) => one.paths);
  const rest = number > paths.length ? `\n… and ${(number - paths.length).toLocaleString("en")} more` : "";
  return number > 0 && h("li", {}, more(`${label}: ${count(number, "file")}, ${bytes(size)}`, h("pre", { tabindex: 0 }, paths.join("\n") + rest)));
}

/** @type {(previews: Changes[]) => Child} */
function spaceLines(previews) {
  const disks = previews.flatMap((one) => one.disks);
  return [...new Map(disks.map((disk) => [disk.mount, disk.freeBytes]))].map(([mount, free]) => {
    const needed = disks.filter((disk) => disk.mount === mount).reduce((sum, disk) => sum + disk.neededBytes, 0);
    const text = `This needs ${bytes(needed)} on ${mount}, which has ${bytes(free)} free.`;
    return needed <= free ? quiet(text) : [notice("loss", `There is too little space. ${text}`),
      option("Try anyway", "anyway", { required: true }, "Sparse files, and disks that compress, need less. The restore stops when the disk is full.")];
  });
}

/** @type {(previews: Changes[]) => Child} */
function changesView(previews) {
  /** @type {[string, "added" | "replaced" | "kept" | "unchanged" | "refused"][]} */
  const kinds = [["Added", "added"], ["Replaced", "replaced"], ["Different, but kept", "kept"], ["Already there", "unchanged"], ["Left to root", "refused"]];
  const commands = previews.flatMap((one) => one.rootCommand ?? []);
  const total = (/** @type {"added" | "replaced" | "kept"} */ key) => previews.reduce((sum, one) => sum + one[key].count, 0);
  return [
    total("kept") > 0 && total("added") + total("replaced") === 0 &&
      notice("attention", "No file would be restored, because you chose to keep the ones that are there. Go back and choose “Replace it”, or another folder."),
    h("ul.list", {}, kinds.map(([label, key]) => changeLine(label, previews.map((one) => one[key])))),
    spaceLines(previews),
    previews.flatMap((one) => one.warnings ?? []).map((warning) => notice("attention", `${warning}.`)),
    commands.length > 0 && [notice("attention", "The web UI may not restore system files, root's files and folders, or login files such as those in .ssh. To restore those too, run this on the node's machine:"), copyable(commands.join("\n"))],
    quiet("You can undo the restore for 14 days. Until then, replaced files are kept on their disk."),
  ];
}

/** @type {(said: string) => Promise<void>} */
async function started(said) {
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
  toast(said);
  await loadOverview();
  scrollTo(0, 0);
}

/**
 * Each selection is a snapshot with paths, or everything.
 * @type {(name: string, selections: object[], existing?: "keep" | "overwrite", isFile?: boolean) => Promise<void>}
 */
export async function restoreSelections(name, selections, existing = "keep", isFile = false) {
  const settings = await loadSettings();
  const owner = !settings.helperFolders && settings.restoreUser;
  await ask(`Restore ${name}`, [
    choice("Where to?", "where", [["original", "The original place"], ["folder", "Another folder"]]),
    onlyIf("where", ["folder"], await folderField(settings, "restored", "The files keep their full paths below it.")),
    choice("If a different file is already there", "existing", [
      ["keep", "Keep it", "Only missing files are restored."], ["overwrite", "Replace it", "It is kept aside, so that you can undo this."]], existing),
    settings.helperFolders && !access.hasPassword && notice("attention", "A restore needs the web UI's password. Set one under Settings first."),
    owner && notice("note", `The restore helper is not installed. The node can write only where the user ${owner} may, and the restored files will belong to that user.`),
  ], "Continue", async (answers) => {
    const target = answers.text("where") === "original" ? "/" : answers.exact("target");
    const requests = selections.map((selection) => ({ ...selection, target, overwrite: answers.text("existing") === "overwrite" }));
    /** @type {Changes[]} */
    const previews = await Promise.all(requests.map((request) => post("restores/preview", request)));
    await ask("What will change", changesView(previews), "Restore", async () => {
      // Replacing needs the password, which a file that is merely missing should not.
      const isMissing = isFile && previews[0].added.count === 1;
      for (const request of requests) await act("restores/start", { ...request, overwrite: request.overwrite && !isMissing });
    }, "Back");
  });
  await started("the restore has started");
}

/** @type {(props?: Props) => HTMLElement} */
export function restoreEverythingButton(props) {
  return button("Restore everything…", () => restoreSelections("everything", [{ all: true }]), props);
}

/** @type {() => Promise<void>} */
export async function openShare() {
  const folder = await folderField(await loadSettings(), "shared", "The files will belong to the owner of this folder.");
  await ask("Open a share", [textArea("Share code", "code", "", { required: true }, "Twelve words, or the line that was made for your contact card."), folder],
    "Open", (answers) => act("shares/open", { code: answers.text("code"), target: answers.exact("target") }));
  await started("the download has started");
}

/** @type {(restore: PastRestore) => Child[]} */
function pastRow({ id, title, startedAt, keptUntil, setAside, setAsideBytes = 0, isUndone }) {
  const undo = async () => {
    await ask("Undo this restore?", h("p", {}, `The restored files are moved aside, and those that they replaced come back. What is moved aside is deleted 14 days later.`),
      "Undo", () => act("restores/undo", { restore: id }));
    await started("the restore is being undone");
  };
  return [title, date(startedAt), setAside ? `${count(setAside, "file")}, ${bytes(setAsideBytes)}` : "nothing",
    isUndone ? quiet("Undone") : button("Undo", undo, { "aria-label": `Undo: ${title}`, title: `Possible until ${date(keptUntil)}` })];
}

/** @type {() => Promise<Child>} */
async function pastRestores() {
  /** @type {[PastRestore[], { path: string, isEmpty: boolean }]} */
  const [restores, staging] = await Promise.all([get("restores"), get("staging")]);
  const clear = async () => {
    await ask("Empty the folder?", h("p", {}, `Everything in ${staging.path} is deleted. Your snapshots stay.`), "Delete", () => act("staging/clear"));
    redraw();
  };
  return [
    restores.length > 0 && card("Recent restores", table(["Restore", "Started", "Kept aside", ""], restores.map(pastRow))),
    !staging.isEmpty && card("Restored copies", quiet(`Earlier restores have left files in ${staging.path}.`), button("Empty the folder", clear)),
  ];
}

/** @type {() => HTMLElement} */
export function restoresCard() {
  return afterJobs(pastRestores);
}
