// Chooses a disk or a bucket, for a store of one's own or for the friends' data.
import { get } from "./api.js";
import { act, ask, button, show, toast } from "./dialogs.js";
import { diskChooser, diskText, folderField, freeName } from "./disk-chooser.js";
import { advice, h, notice, prose, quiet } from "./dom.js";
import { answersOf, choice, input, onlyIf } from "./forms.js";
import { loadOverview, overview, redraw } from "./state.js";

/** @typedef {import("./forms.js").Answers} Answers */

/** @type {() => Promise<Disk[]>} */
export function loadDisks() {
  return get("disks");
}

/**
 * A mounted disk for the friends' data. `diskOf` reads the answer.
 * @type {(legend: string, disks: Disk[], first?: string[]) => Child}
 */
export function diskField(legend, disks, first) {
  const options = [...(first ? [first] : []), ...disks.map((disk) => [disk.path, disk.path, diskText(disk)])];
  if (!options.length) return [notice("note", "No other disk is mounted on this machine."), folderField()];
  return [choice(legend, "disk", [...options, ["other", "Another folder"]]), onlyIf("disk", ["other"], folderField())];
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
  return place ? { place, name: text("storeName"), endpoint: text("endpoint"), region: text("region"), accessKey: text("accessKey"), secretKey: text("secretKey") } : undefined;
}

/**
 * Returns the store's name. The command that mounts a disk adds the store too, and the dialog then closes by itself.
 * @type {(isBucket: boolean, title?: string) => Promise<string>}
 */
export async function addStore(isBucket, title = isBucket ? "Add a bucket" : "Add a disk") {
  const stores = () => overview.status.owner?.stores ?? [];
  const field = input("Name", "name", { required: true, value: freeName(isBucket ? "cloud" : "usb", stores()) });
  /** @type {{ name: string, warnings: string[] }} */
  const { name, warnings } = await new Promise((resolve, reject) => {
    const chooser = isBucket ? [bucketFields(), bucketTraffic()] : diskChooser({
      stores,
      name: () => answersOf(field).text("name"),
      async isReady(place) {
        await loadOverview();
        const store = stores().find((one) => one.place === place && one.state === "attached");
        if (store) resolve({ name: store.name, warnings: [] });
        if (store) field.closest("dialog")?.close();
        return Boolean(store);
      },
    });
    ask(title, [quiet("It gets a replica of your backups, which the recovery phrase alone can open."), field, chooser], "Add", async (answers) => {
      const name = answers.text("storeName") || answers.text("name");
      return { name, .../** @type {{ warnings: string[] }} */ (await act("stores/add", { name, store: storeOf(answers) })) };
    }).then(resolve, reject);
  });
  await loadOverview();
  redraw();
  if (warnings.length) await show("The store was added", warnings.map((warning) => notice("attention", prose(warning))));
  else toast("the store was added");
  return name;
}

/** @type {() => Child} */
export function addStoreButtons() {
  return [button("Add a disk", () => addStore(false)), button("Add a bucket", () => addStore(true)), button("Other servers", explainRemotes)];
}

function explainRemotes() {
  return show("SFTP, WebDAV and cloud drives", [
    h("p", {}, "Anything that rclone reaches can be a store. Adding one needs a terminal on this machine."),
    h("p", {}, advice("Install rclone, and set the server up with `rclone config`.")),
    h("p", {}, advice("Then run `sudo quloud stores add NAME rclone:REMOTE:PATH`, and the store appears here.")),
  ]);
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
