// Adds and changes a backup set.
import { get, post, problemOf } from "./api.js";
import { destinationFields } from "./destinations.js";
import { ask, button } from "./dialogs.js";
import { address, badge, card, fill, h, heading, more, notice, problemBox, quiet, row } from "./dom.js";
import { baseName, count, date, lines } from "./format.js";
import { answersOf, form, input, onlyIf, option, select, textArea } from "./forms.js";
import { icon } from "./icons.js";
import { pickFolder } from "./picker.js";
import { differences, loadSettings, save } from "./saving.js";
import { databaseList, excludePreview } from "./sources.js";
import { overview } from "./state.js";

/** @typedef {import("./forms.js").Answers} Answers */

const KEEP = ["last", "hourly", "daily", "weekly", "monthly", "yearly"];
const DAYS = ["daily", "weekdays", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday", "monthly"];
/**
 * What a key means when the file does not have it.
 * @type {Values}
 */
const DEFAULTS = {
  ...Object.fromEntries(KEEP.map((key) => [`keep.${key}`, ["0"]])), "keep.within": ["0s"], quorum: ["0"], vault: ["default"],
  exclude_caches: ["false"], one_file_system: ["false"], exclude_larger_than: ["0 B"],
  exclude_ignore_case: ["false"], btrfs_snapshot: ["false"], ignore_inode: ["false"], suspended: ["false"],
};
const FLAGS = ["exclude_caches", "one_file_system", "exclude_ignore_case", "btrfs_snapshot", "ignore_inode", "suspended"];
/** The keys that decide how much is stored. */
const SIZING = /^(paths|dumps|exclude.*|one_file_system|ignore_inode|quorum|pieces|vault)$/;
const SUGGESTED = { exclude_ignore_case: ["true"], schedule: ["daily 02:30"], "keep.within": ["7d"], "keep.daily": ["7"], "keep.weekly": ["4"], "keep.monthly": ["12"] };

/** @type {(paths: string[], nameField: HTMLInputElement | null) => Child} */
function folderList(paths, nameField) {
  const list = h("ul.list.paths");
  const draw = () => fill(list, paths.map((path) => h("li", {}, icon("folder"), h("span", {}, path), button("Remove", () => {
    paths.splice(paths.indexOf(path), 1);
    draw();
  }, { "aria-label": `Remove ${path}` }))));
  draw();
  return [list, row(button([icon("add"), "Add a folder"], async () => {
    const path = await pickFolder(paths.at(-1)?.replace(/\/[^/]*$/, "") || "/");
    if (!paths.includes(path)) paths.push(path);
    if (nameField && !nameField.value) nameField.value = baseName(path).toLowerCase().replace(/[^a-z0-9]+/g, "-").replace(/^-|-$/g, "");
    draw();
    list.dispatchEvent(new Event("change", { bubbles: true }));
  }))];
}

/** @type {(schedule: string) => Child} */
function scheduleFields(schedule) {
  const [, days, time] = schedule.match(/^(\w+) (\d\d:\d\d)$/) ?? [];
  const hours = schedule.match(/^every (\d+)h$/)?.[1];
  const kind = DAYS.includes(days) ? days : hours ? "hours" : schedule ? "custom" : "none";
  const names = ["Every day", "Monday to Friday", ...DAYS.slice(2, -1).map((one) => `Every ${one[0].toUpperCase()}${one.slice(1)}`), "On the first of each month"];
  const options = [...DAYS.map((one, index) => [one, names[index]]), ["hours", "Every few hours"], ["custom", "Custom"], ["none", "Only on demand"]];
  return h("div.columns", {}, select("Back up", "when", options, kind),
    onlyIf("when", DAYS, input("At", "time", { type: "time", value: time ?? "02:30", required: true }, `By the node's clock, in ${overview.timeZone}.`)),
    onlyIf("when", ["hours"], input("Hours between backups", "hours", { type: "number", min: 1, value: hours ?? 6, required: true })),
    onlyIf("when", ["custom"], input("Schedule", "custom", { value: schedule, required: true }, "Such as “every 30min”, or a crontab line.")));
}

/**
 * Spaces are part of a pattern.
 * @type {(answers: Answers) => string[]}
 */
function patternsOf(answers) {
  return answers.exact("excludes").split(/\r?\n/).filter((line) => line.trim());
}

/** @type {(answers: Answers, paths: string[]) => Values} */
function valuesOf(answers, paths) {
  const when = answers.text("when");
  const schedule = { hours: `every ${answers.text("hours")}h`, custom: answers.text("custom"), none: "" }[when] ?? `${when} ${answers.text("time")}`;
  if (answers.text("pieces").toLowerCase() === "off") answers.set("pieces", "none");
  const typed = ["quorum", "pieces", "vault", "keep.within", ...KEEP.map((key) => `keep.${key}`)];
  return {
    ...Object.fromEntries(typed.map((key) => [key, answers.text(key) ? [answers.text(key)] : DEFAULTS[key] ?? []])),
    paths, schedule: lines(schedule), exclude_larger_than: [answers.size("exclude_larger_than") || "0 B"],
    excludes: patternsOf(answers),
    "keep.tags": lines(answers.exact("keep.tags").replaceAll(",", "\n")),
    ...Object.fromEntries(FLAGS.map((key) => [key, [String(answers.has(key))]])),
  };
}

/**
 * What the policy keeps of the snapshots that exist, or else what it will keep in time.
 * @type {(name: string, values: Values) => Promise<Child>}
 */
async function retentionPreview(name, values) {
  const keep = Object.fromEntries(Object.entries(values).filter(([key]) => key.startsWith("keep.")));
  if (!Object.keys(differences(keep, DEFAULTS)).length) return notice("note", "All snapshots are kept.");
  /** @type {{ snapshot: Snapshot, reasons: string[] }[]} */
  const judged = name && values.paths.length ? await post("sets/preview", { name, values: { ...keep, paths: values.paths } }) : [];
  if (!judged.length) {
    const spans = ["", "hour", "day", "week", "month", "year"].map((unit, index) => {
      const number = Number(keep[`keep.${KEEP[index]}`][0]);
      return number > 0 && (unit ? `one per ${unit} for ${count(number, unit)}` : `the newest ${count(number, "snapshot")}`);
    });
    const within = keep["keep.within"][0] !== "0s" && `everything from the last ${keep["keep.within"][0]}`;
    const tagged = keep["keep.tags"].length > 0 && `those tagged ${keep["keep.tags"].join(" or ")}`;
    return notice("note", `Keeps ${[within, ...spans, tagged].filter(Boolean).join(", ")}.`);
  }
  const gone = judged.filter((one) => !one.reasons.length).length;
  const items = judged.toSorted((one, other) => other.snapshot.createdAt - one.snapshot.createdAt).map(({ snapshot, reasons }) =>
    h("li", {}, date(snapshot.createdAt), " ", reasons.length ? badge("good", `stays: ${reasons.join(", ")}`) : badge("attention", "forgotten")));
  return notice(gone ? "attention" : "note",
    h("p", {}, `Of ${count(judged.length, "snapshot")}, ${judged.length - gone} would stay`, gone ? `, and ${gone} would be forgotten after the next backup.` : "."),
    more("Which ones", h("ul.list.scroll", { tabindex: 0 }, items)));
}

/** @type {(old: Values) => Child} */
function redundancyFields(old) {
  const usual = overview.status.owner?.quorum ?? 1;
  const copies = [1, 2, 3, 4, 5, 6, 7, 8].filter((number) => number > usual || String(number) === old.quorum[0]).map(String);
  return [
    select("Replicas", "quorum", [["0", `As in Settings (${usual})`], ...copies.map((number) => [number])], old.quorum[0],
      `Each is on a different machine. The network has ${count(overview.friends.length, "other member")}.`),
    more("Advanced", input("Erasure coding", "pieces", { value: old.pieces?.[0], placeholder: "As in Settings" },
      "“2 of 4” stores pieces on 4 machines, of which any 2 suffice. “none” stores full replicas.")),
  ];
}

/** @type {(old: Values, vaults: Vault[]) => Child} */
function vaultCard(old, vaults) {
  const names = [...new Set([old.vault[0], "default", ...vaults.map((vault) => vault.name)])];
  return names.length > 1 && card("Encryption",
    select("Vault", "vault", names.map((name) => [name]), old.vault[0], "Whose keys encrypt this set. After a change, the whole set is uploaded again."));
}

/** @type {(name: string, settings: Settings) => HTMLElement} */
function removeButton(name, settings) {
  return button("Remove the set", async () => {
    await ask(`Remove ${name}?`, h("p", {}, "Its folders will not be backed up any more. Its snapshots stay."), "Remove", () => save("sets/remove", { name }, settings));
    location.hash = address("backups");
  }, { class: "danger" });
}

/** @type {(settings: Settings) => string} */
function freeName(settings) {
  let name = "new-set";
  for (let number = 2; settings.sets.some((set) => set.name === name); number++) name = `new-set-${number}`;
  return name;
}

/** @type {LoadingView} */
export async function setEditor(query) {
  const name = query.get("name");
  /** @type {[Settings, Vault[]]} */
  const [settings, vaults] = await Promise.all([loadSettings(), get("vaults")]);
  const set = settings.sets.find((one) => one.name === name);
  if (name && !set) throw new Error(`there is no backup set named ${name}`);
  /** @type {Values} */
  const old = set?.values ?? { ...DEFAULTS, ...SUGGESTED };
  const shown = (/** @type {string} */ key) => (old[key][0] === DEFAULTS[key][0] ? "" : old[key][0]);
  const [paths, dumps] = [[...(old.paths ?? [])], [...(old.dumps ?? [])]];
  /** @type {(label: string, key: string, help?: string) => HTMLElement} */
  const flag = (label, key, help) => option(label, key, { checked: Boolean(shown(key)) }, help);
  const reading = more("How they are read",
    flag("From a btrfs snapshot", "btrfs_snapshot", "Freezes the folders for each backup, so that files that are in use fit together."),
    flag("Ignore inode numbers", "ignore_inode", "For pools such as mergerfs, where they change although the files do not."));
  reading.toggleAttribute("open", ["btrfs_snapshot", "ignore_inode"].some(shown));
  const nameField = input("Name", "name", { required: true, value: set?.name }, set && "A renamed set keeps its snapshots.");
  const destinations = destinationFields(old.to ?? []);
  // Hidden fields keep their values, so a set that returns to the members has its redundancy still.
  const redundancy = card("Redundancy", redundancyFields(old));
  const [preview, matches] = [h("div", { role: "status" }), h("div.stack", { role: "status" })];
  const keep = h("div.stack", {}, quiet("How many snapshots to keep, besides pinned ones. “All within” takes a time, such as 14d. Leave all empty to keep everything."), h("div.columns.narrow", {},
    KEEP.map((key) => input(key === "last" ? "Newest" : key[0].toUpperCase() + key.slice(1), `keep.${key}`, { type: "number", min: 0, value: shown(`keep.${key}`) })),
    input("All within", "keep.within", { value: shown("keep.within") }),
    input("Tagged", "keep.tags", { value: old["keep.tags"]?.join(", ") })), preview);
  const filters = more("More filters", input("Files larger than", "exclude_larger_than", { value: shown("exclude_larger_than"), placeholder: "No limit" }, "Such as 2 GB."),
    flag("Caches", "exclude_caches", "Folders with a CACHEDIR.TAG file."),
    flag("Other disks mounted inside these folders", "one_file_system"));
  filters.toggleAttribute("open", ["exclude_larger_than", "exclude_caches", "one_file_system"].some(shown));
  const element = form([
    set?.hasCommands && notice("note", `This set runs shell commands before or after each backup. They can be changed only in ${settings.file}.`),
    card("Folders", [folderList(paths, nameField.querySelector("input")), nameField, reading]),
    card("Databases", databaseList(dumps, settings.user)),
    card("Schedule", [scheduleFields(old.schedule[0] ?? ""),
      set && flag("Suspend this set", "suspended", "No scheduled backup runs until you clear this. Its snapshots are kept and checked.")]),
    card("Leave out", [
      textArea("Patterns, one per line", "excludes", (old.excludes ?? []).join("\n"), {}, "As in a .gitignore file, such as *.tmp or node_modules/"),
      flag("Ignore upper and lower case", "exclude_ignore_case"), matches, filters]),
    card("Retention", keep), card("Destinations", destinations.element), redundancy, vaultCard(old, vaults),
  ], "Save", async (answers) => {
    if (!paths.length && !dumps.length) throw new Error("add at least one folder or database");
    const values = differences({ ...valuesOf(answers, paths), dumps, to: destinations.chosen() }, set ? old : DEFAULTS);
    // A new set takes over a removed one's snapshots only if its destinations were chosen, if only as everywhere.
    if (!set && destinations.isTouched()) values.to = destinations.chosen();
    if (set && answers.text("name") !== set.name) values.name = [answers.text("name")];
    await save(set ? "sets/edit" : "sets/add", { name: name ?? answers.text("name"), values }, settings);
    location.hash = address("backups");
  }, h("a.button", { href: address("backups") }, "Cancel"), set && removeButton(set.name, settings));
  let turn = 0;
  const update = async () => {
    const mine = ++turn;
    const judge = async (/** @type {Answers} */ answers) => retentionPreview(name ?? answers.text("name"), valuesOf(answers, paths));
    const content = await judge(answersOf(element)).catch((error) => problemBox(problemOf(error)));
    if (mine === turn) fill(preview, content);
  };
  let asked = "";
  const match = async () => {
    const answers = answersOf(element);
    /** @type {[string[], string[], boolean]} */
    const question = [paths, patternsOf(answers), answers.has("exclude_ignore_case")];
    const mine = JSON.stringify(question);
    if (mine === asked) return;
    asked = mine;
    const content = await excludePreview(...question).catch((error) => problemBox(problemOf(error)));
    if (mine === asked) fill(matches, content);
  };
  const size = async () => {
    redundancy.hidden = !destinations.hasMembers();
    const values = differences({ ...valuesOf(answersOf(element), paths), dumps }, set ? old : DEFAULTS);
    const sizing = Object.fromEntries(Object.entries(values).filter(([key]) => SIZING.test(key)));
    // Any free name does for a new set, and typing its own then starts no new count.
    await destinations.forecast(paths.length || dumps.length ? { name: name ?? freeName(settings), values: sizing } : null);
  };
  // `update` shows what is wrong with a value.
  for (const follow of [update, match, () => size().catch(() => destinations.forecast(null))]) {
    element.addEventListener("change", follow);
    follow();
  }
  return [heading(set ? `Edit ${set.name}` : "Add a backup set", null), element];
}
