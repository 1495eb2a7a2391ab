// The help of each view. The node serves the manual too, so both are there without the internet.
import { button, show } from "./dialogs.js";
import { h, quiet } from "./dom.js";

/** @type {Record<string, [guide: string, ...paragraphs: string[]]>} */
const HELP = {
  setup: ["getting-started",
    "A disk or a bucket is enough to begin with, and you can back up to friends later. In that case, one machine starts the network and invites the others.",
    "The setup shows a recovery phrase of 24 words. It is the only way to your backups if this machine is lost, so keep it on paper, in another place."],
  overview: ["monitoring",
    "The headline says whether your backups could be restored now. Below it is everything that needs your attention, each with its remedy.",
    "An audit makes the machines that store your data prove that they still have it. A drill is a trial restore: it fetches some files and compares them. Both also run on a schedule."],
  backups: ["backup",
    "A set is a group of folders with a schedule. Each backup adds a snapshot, and uploads only what is new.",
    "Retention forgets old snapshots, unless they are pinned. A forgotten snapshot can be brought back from its set's history for as long as its data is still stored."],
  "backups/edit": ["databases",
    "A pattern such as *.tmp matches in every folder, and one that ends in a slash matches only folders. The preview shows what each pattern matches now.",
    "The files of a running database cannot be copied safely. Add PostgreSQL and MariaDB under Databases instead; SQLite files need nothing special.",
    "On btrfs, a snapshot freezes the folders while they are read. That is the way to back up Docker volumes and virtual machines that keep running."],
  restore: ["restore",
    "Choose a time, or search all snapshots by a name, some words or a path. Then select files, and restore or download them.",
    "A restore first shows what it would change. Files come back with their owners and permissions, and whatever they replace is kept aside for 14 days, so you can undo it.",
    "After a recovery, “Restore everything” puts the newest snapshot of each set back, and then lets the schedules run again."],
  friends: ["friends",
    "Members store your encrypted data, and you store theirs. They cannot read your files or their names.",
    "Only the machine that started the network can invite and remove members. If a friend's machine is lost, choose Replace machine there, so that the new one takes over its name."],
  sharing: ["extensions/sharing",
    "A share lets another member of your network read some files of a snapshot. Create one under Restore; open one here.",
    "A vault is a group of backups with keys of its own. Its trustees can give those keys to people whom you entitle, such as your heirs."],
  "settings/store": ["disks-and-buckets",
    "The node warns 30 days before it expects a disk to be full. Making room deletes old snapshots for good, from all destinations.",
    "To keep every snapshot, add a larger disk and choose Replace. Remove a disk that you have retired, or the node keeps asking for it."],
  settings: ["install",
    "Add at least one notification, and test it. Without one, you learn of a failed backup only by looking here.",
    "Changes take effect at once. The configuration file has more options, among them those that run commands, which a browser may not set."],
};

/**
 * In a new tab, so that a half-filled form stays as it is.
 * @type {(page: string, text: string) => HTMLElement}
 */
function manualLink(page, text) {
  return h("a", { href: `manual/${page}.html`, target: "_blank" }, text);
}

/** @type {(view: () => string) => HTMLElement} */
export function helpButton(view) {
  return button("Help", () => {
    const [guide, ...paragraphs] = HELP[view()] ?? HELP[view().split("/")[0]] ?? HELP.overview;
    return show("Help", paragraphs.map((text) => h("p", {}, text)), quiet(manualLink(guide, "Read the guide"), " or ", manualLink("index", "browse the manual"), "."));
  }, { class: "link" });
}
