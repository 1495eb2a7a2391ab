// Chooses a disk or a bucket, for a store of one's own or for the friends' data.
import { get } from "./api.js";
import { act, ask, button, show, toast } from "./dialogs.js";
import { h, notice, prose, quiet } from "./dom.js";
import { bytes } from "./format.js";
import { choice, input, onlyIf } from "./forms.js";
import { loadOverview, redraw } from "./state.js";

/** @typedef {import("./forms.js").Answers} Answers */

/** @type {() => Promise<Disk[]>} */
export function loadDisks() {
  return get("disks");
}

/** @type {(disk: Disk) => string} */
export function diskText({ freeBytes, totalBytes, fileSystem, isSystem }) {
  return [`${bytes(freeBytes)} free of ${bytes(totalBytes)}`, isSystem ? "the system's disk" : fileSystem].filter(Boolean).join(", ");
}

/**
 * `diskOf` reads the answer.
 * @type {(legend: string, disks: Disk[], first?: string[], chosen?: string) => Child}
 */
export function diskField(legend, disks, first, chosen) {
  const field = input("Folder", "place", { required: true, pattern: "/.*", placeholder: "/mnt/usb" }, "Where the disk is mounted.");
  const options = [...(first ? [first] : []), ...disks.map((disk) => [disk.path, disk.path, diskText(disk)])];
  if (!options.length) return [notice("note", "No other disk is mounted on this machine."), field];
  return [choice(legend, "disk", [...options, ["other", "Another folder"]], chosen), onlyIf("disk", ["other"], field)];
}

/**
 * No disk is preselected: the one with the most space is usually the one with the files.
 * @type {(disks: Disk[]) => Child}
 */
export function backupDiskField(disks) {
  const others = disks.filter((disk) => !disk.isSystem);
  return [quiet("Choose a disk other than the one that has your files. A backup on the same disk is lost with them."), diskField("Disk", others, undefined, "")];
}

/** @type {(answers: Answers) => string | undefined} */
export function diskOf(answers) {
  return answers.text("place") || (answers.exact("disk").startsWith("/") ? answers.exact("disk") : undefined);
}

/** @type {(known?: { place?: string, endpoint?: string, region?: string }) => Child} */
export function bucketFields({ place, endpoint, region } = {}) {
  return [
    input("Bucket and prefix", "bucket", { value: place, required: true, placeholder: "s3://backups/nas" }),
    input("Endpoint", "endpoint", { value: endpoint, required: true, placeholder: "https://s3.example" }, "The address of the service, without the bucket's name."),
    input("Region (optional)", "region", { value: region, placeholder: "us-east-1" }),
    input("Access key ID", "accessKey", { required: true, autocomplete: "off" }),
    input("Secret access key", "secretKey", { required: true, type: "password", autocomplete: "new-password" }),
  ];
}

/** @type {() => Child} */
export function bucketTraffic() {
  return quiet("Each month, checks download at most 5 % of what is stored: 50 GB for every terabyte.");
}

/** @type {(answers: Answers) => object | undefined} */
export function storeOf(answers) {
  const text = (/** @type {string} */ name) => answers.text(name) || undefined;
  const place = text("bucket") ?? diskOf(answers);
  return place ? { place, endpoint: text("endpoint"), region: text("region"), accessKey: text("accessKey"), secretKey: text("secretKey") } : undefined;
}

/** @type {(isBucket: boolean) => Promise<void>} */
async function addStore(isBucket) {
  const disks = isBucket ? [] : await loadDisks();
  /** @type {{ warnings: string[] }} */
  const { warnings } = await ask(isBucket ? "Add a bucket" : "Add a disk", [
    quiet("It gets a complete replica of your backups, which the recovery phrase alone can open."),
    isBucket ? [bucketFields(), bucketTraffic()] : backupDiskField(disks),
    input("Name", "name", { required: true, value: isBucket ? "cloud" : "usb" }),
  ], "Add", (answers) => act("stores/add", { name: answers.text("name"), store: storeOf(answers) }));
  await loadOverview();
  redraw();
  if (warnings.length) await show("The store was added", warnings.map((warning) => notice("attention", prose(warning))));
  else toast("the store was added");
}

/** @type {() => Child} */
export function addStoreButtons() {
  return [button("Add a disk", () => addStore(false)), button("Add a bucket", () => addStore(true))];
}

/** @type {() => Promise<void>} */
export async function moveFriendsData() {
  const disks = (await loadDisks()).filter((disk) => disk.suitsFriends);
  await ask("Move other members' data", [
    h("p", {}, "The node keeps serving while it copies. It deletes the old copy once it has read the new one back."),
    diskField("New disk", disks),
  ], "Move", (answers) => act("friends-data/move", { disk: diskOf(answers) }));
  await loadOverview();
  scrollTo(0, 0);
}
