// Chooses the disk of a store: one that is mounted, or one that is plugged in and needs root's one command.
import { get, pause } from "./api.js";
import { button, copyable, show } from "./dialogs.js";
import { fill, h, notice, problemBox, quiet } from "./dom.js";
import { bytes } from "./format.js";
import { group, input, onlyIf, option } from "./forms.js";
import { icon } from "./icons.js";

/**
 * @typedef {object} Purpose
 * @property {boolean} [isForRecovery]
 * @property {string} [wanted] The id of the store that a recovery looks for.
 * @property {() => OwnStore[]} [stores] Those that the node has.
 * @property {() => string} [name] For a new store.
 * @property {(place: string) => Promise<boolean>} [isReady] Whether the command has finished, once it has mounted the disk.
 */

/** @type {Record<string, string>} */
const FILE_SYSTEMS = { exfat: "exFAT", ntfs: "NTFS", ntfs3: "NTFS", vfat: "FAT", xfs: "XFS", zfs: "ZFS", fuseblk: "" };

/** @type {(disk: Disk) => string} */
export function diskText({ freeBytes, totalBytes, fileSystem, isSystem }) {
  return [`${bytes(freeBytes)} free of ${bytes(totalBytes)}`, isSystem ? "the system's disk" : FILE_SYSTEMS[fileSystem] ?? fileSystem].filter(Boolean).join(", ");
}

/** @type {() => HTMLElement} */
export function folderField() {
  return input("Folder", "place", { required: true, pattern: "/.*", placeholder: "/mnt/usb" }, "Where the disk is mounted.");
}

/** @type {(name: string, stores: OwnStore[]) => string} */
export function freeName(name, stores) {
  let free = name;
  for (let number = 2; stores.some((store) => store.name === free); number++) free = `${name}${number}`;
  return free;
}

/** @type {(disk: PluggedDisk) => string} */
function titleOf({ label, model, device }) {
  return label ?? model ?? device;
}

/**
 * Shows the command, until `watch` closes the dialog.
 * @type {(disk: PluggedDisk, name: string, box: HTMLElement) => Promise<void>}
 */
function showCommand(disk, name, box) {
  // The name goes into a command that root runs.
  if (!/^[\p{Alphabetic}\d_][\p{Alphabetic}\d_.-]*$/u.test(name)) throw new Error("a store's name may have letters, digits, dashes and dots");
  fill(box, disk.problem ? problemBox(disk.problem) : [
    h("p", {}, "Only root may mount a disk. Run this once on the node's machine:"),
    copyable(`sudo quloud stores add ${name} ${disk.device}`),
    quiet("It erases nothing. From then on, the disk is mounted whenever you plug it in."),
    h("progress", { "aria-label": "Waiting for the disk" }), quiet("This page goes on by itself.")]);
  return show(`Use ${titleOf(disk)}`, box);
}

/**
 * Follows what is plugged in. `storeOf` reads the answer. For a backup no disk is preselected: the one with the most
 * space is usually the one with the files.
 * @type {(purpose?: Purpose) => HTMLElement}
 */
export function diskChooser({ isForRecovery, wanted, stores = () => [], name = () => "usb", isReady } = {}) {
  const [box, list, command] = [h("div.stack", { "aria-busy": "true" }), h("div.stack"), h("div.stack")];
  const folder = onlyIf("disk", ["other"], folderField());
  const storeName = /** @type {HTMLInputElement} */ (h("input", { type: "hidden", name: "storeName" }));
  const chosen = () => /** @type {HTMLInputElement?} */ (list.querySelector("input:checked"));
  box.addEventListener("change", () => (storeName.value = chosen()?.dataset.store ?? ""));

  /** @type {(disk: Disk, device: PluggedDisk | undefined, choice?: string) => Child} */
  const mountedLine = (disk, device, choice) => {
    const known = stores().find((store) => store.node === disk.store);
    if (known?.state === "attached" && known.place === disk.path) return null;
    const use = known ? `It has your store ${known.name}, and takes it up again.` : disk.store ? "It has Quloud backups."
      : disk.hasOwnFiles && !isForRecovery && "It is the disk with your files.";
    const props = { type: "radio", value: disk.path, checked: disk.path === choice, required: true, "data-store": known?.name ?? (isReady ? undefined : device?.name) };
    return option(device?.name ? titleOf(device) : disk.path, "disk", props, [`${diskText(disk)}.`, use].filter(Boolean).join(" "));
  };

  /** @type {(disk: PluggedDisk) => Child} */
  const pluggedLine = (disk) => {
    const known = stores().find((store) => store.uuid && store.uuid === disk.uuid);
    const facts = [bytes(disk.totalBytes), (FILE_SYSTEMS[disk.fileSystem] ?? disk.fileSystem) || "no file system", disk.label && disk.model, disk.device, known && `your store ${known.name}`];
    const use = button("Use this disk", () => showCommand(disk, known?.name ?? name(), command), { "aria-label": `Use ${titleOf(disk)}` });
    return h("li", {}, icon("backups"), h("div", {}, h("b", {}, titleOf(disk)), h("p.help", {}, facts.filter(Boolean).join(", "))), use);
  };

  /** @type {(plugged: PluggedDisk[], fresh?: string) => Promise<void>} */
  const draw = async (plugged, fresh) => {
    const disks = (/** @type {Disk[]} */ (await get("disks"))).filter((disk) => !disk.isSystem);
    const likely = disks.find((disk) => (isForRecovery ? disk.store && disk.store === (wanted ?? disk.store) : !isReady && !disk.store && plugged.some((one) => one.name && one.mountedOn === disk.path)));
    // "Another folder" is preselected while there is no disk, and gives way to the first one.
    const isTyping = Boolean(folder.querySelector("input")?.value);
    const choice = fresh ?? (chosen()?.value !== "other" || isTyping ? chosen()?.value : undefined) ?? likely?.path;
    const mounted = disks.map((disk) => mountedLine(disk, plugged.find((one) => one.mountedOn === disk.path), choice)).filter(Boolean);
    const waiting = plugged.filter((one) => !disks.some((disk) => disk.path === one.mountedOn));
    const isEmpty = !mounted.length && !waiting.length;
    fill(list, isEmpty && notice("note", "No other disk was found. Plug one in, or name the folder where it is mounted."),
      waiting.length > 0 && group("Plugged in", h("ul.list.paths", {}, waiting.map(pluggedLine))),
      group(waiting.length ? "Mounted" : "Disk", mounted, option("Another folder", "disk", { type: "radio", value: "other", checked: choice === "other" || (isEmpty && !choice), required: true })));
    box.dispatchEvent(new Event("change", { bubbles: true }));
  };

  const watch = async () => {
    /** @type {PluggedDisk[] | undefined} */
    let before;
    /** @type {string | undefined} */
    let awaited;
    do {
      try {
        /** @type {PluggedDisk[]} */
        const plugged = await get("disks/plugged");
        const fresh = before && plugged.find((one) => one.name && !before?.some((old) => old.name && old.device === one.device))?.mountedOn;
        if (JSON.stringify(plugged) !== JSON.stringify(before)) await draw(plugged, fresh);
        [before, awaited] = [plugged, fresh ?? awaited];
        if (awaited && (await isReady?.(awaited)) !== false) {
          command.closest("dialog")?.close();
          awaited = undefined;
        }
      } catch (error) {
        // The node may be restarting, and is asked again.
        if (!before) fill(list, problemBox({ message: error instanceof Error ? error.message : "the disks could not be listed", hint: "" }));
      }
      box.removeAttribute("aria-busy");
      await pause(1000);
    } while (box.isConnected);
  };

  fill(box, !isForRecovery && quiet("Choose a disk other than the one that has your files. A backup on the same disk is lost with them."), list, folder, storeName);
  watch();
  return box;
}
