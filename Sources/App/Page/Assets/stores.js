// An own disk or bucket after it has been added: how full it is, making room, ejecting, replacing and removing it.
import { workCard } from "./activity.js";
import { get } from "./api.js";
import { act, ask, button, show, showOutcome, start, toast } from "./dialogs.js";
import { addStore } from "./disks.js";
import { address, card, h, heading, notice, prose, quiet, row, settingRow } from "./dom.js";
import { findingView } from "./findings.js";
import { ago, bytes, count, destinationState } from "./format.js";
import { choice, input, option } from "./forms.js";
import { afterJobs, live, loadOverview, overview } from "./state.js";

/** @typedef {{ kind: string, backup?: string, snapshots: number, bytes: number, title: string, consequence: string, command: string }} RoomChoice */
/** @typedef {{ backup: string, bytes: number, isOfNewest: boolean }} StrandedData */

const DAY = 86_400_000;
/** No store can have this name. */
const NEW_DISK = "@new";

/** @type {() => OwnStore[]} */
const stores = () => overview.status.owner?.stores ?? [];
/** @type {(store: OwnStore) => boolean} */
const isDisk = (store) => store.place.startsWith("/");

/** @type {(store: OwnStore) => Child} */
export function gauge({ space }) {
  if (!space) return null;
  /** @type {[string, string, number][]} */
  const parts = [["age-1", "Backups", space.ownBytes], ["note", "Other files", space.otherBytes], ["none", "Free", space.freeBytes]];
  const texts = parts.map(([, label, size]) => `${label}: ${bytes(size)}`);
  const cells = parts.map(([tone, , size]) => {
    const cell = h(`span.${tone}`);
    cell.style.flexGrow = String(Math.ceil((1000 * size) / space.totalBytes));
    return size > 0 && cell;
  });
  return [
    h("div.strip", { role: "img", "aria-label": texts.join(", ") }, cells),
    h("p.legend", {}, parts.map(([tone], index) => h("span", {}, h(`i.${tone}`), texts[index]))),
  ];
}

/** @type {(days: number) => string} */
function span(days) {
  if (days < 21) return count(days, "day");
  if (days < 90) return count(Math.round(days / 7), "week");
  return days < 730 ? count(Math.round(days / 30), "month") : count(Math.round(days / 365), "year");
}

/** @type {(store: OwnStore) => string} */
export function forecastText({ space, isFull, isReadOnly }) {
  if (isFull) return "It is full.";
  if (!space || isReadOnly) return "";
  const { growthBytes, fullAt } = space;
  if (growthBytes === undefined) return "When it will be full is not known yet. That takes a week of backups.";
  if (growthBytes <= 0) return "It has not been growing lately.";
  const days = fullAt === undefined ? Infinity : Math.round((fullAt - overview.now) / DAY);
  const end = days === Infinity ? "has room for more than ten years" : days > 0 ? `will be full in about ${span(days)}` : "has no room for another day of backups";
  return `It grows by ${bytes(growthBytes)} a day, and ${end}.`;
}

/** @type {(store: OwnStore) => HTMLElement} */
export function storeLink({ name }) {
  return h("a.button", { href: address("settings/store", { name }), "aria-label": `Manage store ${name}` }, "Manage");
}

/** @type {(store: OwnStore) => string} */
function stateText({ state, destination, isCurrent, isReadOnly, currentAt, isUnmounted, movedTo }) {
  if (movedTo) return `mounted on ${movedTo} instead`;
  if (state === "ejected") return isUnmounted ? "ejected, and can be unplugged" : "ejected; unmount it before you unplug it";
  if (state === "unplugged") return currentAt ? `unplugged, last up to date ${ago(currentAt, overview.now)}` : "unplugged";
  if (destination && destination.state !== "ready") return destinationState(destination);
  return isReadOnly ? "only read" : isCurrent ? "connected" : "catching up";
}

/** @type {(store: OwnStore) => HTMLElement} */
function spaceCard(store) {
  const { space, state, sealedBytes } = store;
  if (!space) return card("Space", h("p", {}, `It holds ${bytes(sealedBytes)}. ${isDisk(store) ? "The node has not seen the disk yet." : "Its provider does not say how much more fits."}`));
  const seen = state === "attached" ? "" : ` These figures are from ${ago(space.seenAt, overview.now)}.`;
  return card("Space", [gauge(store), h("p", {}, forecastText(store)), quiet(`Backups can use ${bytes(space.roomBytes)} more of its ${bytes(space.totalBytes)}.${seen}`)]);
}

/** @type {(name: string, one: RoomChoice) => HTMLElement} */
function roomLine(name, { kind, backup, snapshots, bytes: size, title, consequence, command }) {
  const frees = kind === "stop" ? "Frees nothing at once" : `Frees about ${bytes(size)}`;
  const label = prose(title).replace(/\.$/, "");
  const confirm = () => ask(`${label}?`, [h("p", {}, prose(consequence)), kind !== "stop" && notice("attention", `${frees}. This cannot be undone.`)],
    kind === "stop" ? "Stop sending" : "Delete for good", () => start("stores/room", { name, kind, backup, snapshots }, "making room"));
  return h("li.stack", {}, h("div", {}, h("h3", {}, label), h("p", {}, h("b", {}, `${frees}. `), prose(consequence)), h("p.hint", {}, h("code", {}, command))),
    row(button("Choose…", confirm, { "aria-label": label })));
}

/** @type {(name: string) => Promise<Child>} */
async function roomList(name) {
  /** @type {{ choices: RoomChoice[], caveat?: string }} */
  const { choices, caveat } = await get("stores/room", { name });
  if (!choices.length) return quiet("Forgetting older snapshots would free next to nothing. For more space, replace it with a larger one.");
  return [caveat && notice("note", prose(caveat)), h("ul.list", {}, choices.map((one) => roomLine(name, one)))];
}

/** @type {(store: OwnStore, values: object) => Promise<void>} */
async function edit({ name }, values) {
  await act("stores/edit", { name, ...values });
  await loadOverview();
}

/** @type {(store: OwnStore) => string} */
function absence({ awayMaxSeconds: seconds = 0 }) {
  /** @type {[number, string][]} */
  const units = [[86_400, "d"], [3600, "h"], [60, "min"]];
  const [size, unit] = units.find(([one]) => seconds % one === 0) ?? [1, "s"];
  return `${seconds / size}${unit}`;
}

/** @type {(store: OwnStore) => HTMLElement} */
function optionsCard(store) {
  const siteHelp = isDisk(store) ? "While it is unplugged, it counts as a copy that would survive a fire here." : "It counts as a copy that would survive a fire here.";
  const site = () => ask("Off site", option("It is kept in another building", "value", { checked: store.isMarkedOffSite === true }, siteHelp), "Save",
    (answers) => edit(store, { isOffSite: answers.has("value") }));
  const away = () => ask("Allowed absence", input("Raise an alarm after", "value", { value: absence(store), required: true }, "How long it may go without catching up, such as 10d or 5w."), "Save",
    (answers) => edit(store, { awayMax: answers.text("value") }));
  const days = (store.awayMaxSeconds ?? 0) / 86_400;
  return card("Options", h("ul.list", {},
    settingRow("Off site", store.isMarkedOffSite ? "yes" : "no", button("Change", site, { "aria-label": "Change: Off site" })),
    isDisk(store) && settingRow("Allowed absence", Number.isInteger(days) ? count(days, "day") : absence(store), button("Change", away, { "aria-label": "Change: Allowed absence" }))));
}

/** @type {(store: OwnStore) => Promise<void>} */
async function replace({ name }) {
  const others = stores().filter((one) => one.name !== name && !one.isReadOnly);
  const options = others.map((one) => [one.name, one.name, one.space ? `${one.place}, ${bytes(one.space.totalBytes)}` : one.place]);
  /** @type {string | undefined} */
  let added;
  /** @type {{ warnings: string[] }} */
  const { warnings } = await ask(`Replace ${name}`, [
    h("p", {}, `The new store takes the place of ${name} in your sets, and gets its options and every snapshot. The node removes ${name} only after it has checked the new one, and deletes nothing from it.`),
    quiet("Forgotten snapshots are not copied, so undelete any that you want first."),
    choice("New store", "by", [[NEW_DISK, "A new disk", `Plug it in, and leave ${name} connected.`], ...options]),
  ], "Replace", async (answers) => {
    // A second attempt must not add the disk again.
    const by = answers.exact("by") === NEW_DISK ? (added ??= await addStore(false, "Add the new disk")) : answers.exact("by");
    return act("stores/replace", { name, by });
  });
  await loadOverview();
  if (warnings.length) await show("The replacement has started", warnings.map((warning) => notice("attention", prose(warning))));
  else toast("the replacement has started");
}

/** @type {(data: StrandedData) => HTMLElement} */
function strandedLine({ backup, bytes: size, isOfNewest }) {
  return h("li", {}, h("b", {}, backup || "Other data"), `: ${bytes(size)}`, backup && (isOfNewest ? ", including files of its newest snapshot" : " of older versions"));
}

/** @type {(store: OwnStore) => Promise<void>} */
async function remove({ name }) {
  /** @type {StrandedData[]} */
  const stranded = await get("stores/stranded", { name });
  const loss = stranded.length > 0 && [
    notice("loss", h("p", {}, "This would have no copy left:"), h("ul", {}, stranded.map(strandedLine))),
    quiet("If the store still works, replace it instead. That copies everything first."),
  ];
  /** @type {Outcome} */
  const outcome = await ask(`Remove ${name}?`, [
    h("p", {}, "The node stops using it, and stops asking for it. Its data stays where it is, and you can add it again."),
    loss || quiet("Every snapshot has another copy."),
    option(loss ? "Remove it although that data has no other copy" : "Also if the other copies cannot be reached now", "isForced", { required: Boolean(loss) }),
  ], "Remove", (answers) => act("stores/remove", { name, isForced: answers.has("isForced") }));
  await loadOverview();
  if (outcome.text.trim().includes("\n")) await showOutcome("Removed", outcome);
  else toast(`store ${name} was removed`);
  location.hash = address("settings");
}

/** @type {(store: OwnStore) => HTMLElement} */
function endCard(store) {
  const { name, replacedBy, replaces, isReadOnly } = store;
  const keep = () => start("stores/keep", { name }, "both stores stay");
  return card("Replace or remove", h("ul.list", {},
    !isReadOnly && (replacedBy ? settingRow("Replacement", `${replacedBy} is taking its place`, button("Cancel the replacement", keep))
      : settingRow("Replacement", replaces ? `it is taking the place of ${replaces}` : "move all snapshots to a larger or newer one", !replaces && button("Replace…", () => replace(store)))),
    settingRow("Removal", "stop using it", button("Remove…", () => remove(store), { class: "danger" }))));
}

/** @type {(store: OwnStore) => Child} */
function ejectButton(store) {
  const { name, state, isUnmounted, movedTo } = store;
  if (state === "ejected") return !isUnmounted && !movedTo && button("Use it again", () => start("stores/resume", { name }, `the node uses ${name} again`));
  return isDisk(store) && state !== "unplugged" && button("Eject", () => start("stores/eject", { name }, `ejecting ${name}`));
}

/** @type {View} */
export function storeView(query) {
  const name = query.get("name") ?? "";
  const current = () => stores().find((store) => store.name === name);
  /** @type {(render: (store: OwnStore) => Child) => HTMLElement} */
  const part = (render) => live(() => {
    const store = current();
    return store && render(store);
  });
  const findings = () => overview.status.findings.filter((one) => one.about === name && /^(own_store|bucket)_/.test(one.name ?? ""));
  const room = current()?.isReadOnly === false && card("Make room", afterJobs(() => roomList(name)));
  return [
    live(() => {
      const store = current();
      if (room) room.hidden = !store;
      return store ? heading(`Store ${name}`, `${store.place}: ${stateText(store)}`, ejectButton(store))
        : heading(`Store ${name}`, "The node no longer uses this store.", h("a.button", { href: address("settings") }, "Back"));
    }),
    live(() => [findings().length > 0 && h("ul.list.findings.card", {}, findings().map(findingView)), workCard((title) => !/^(Restore|Move)/.test(title))]),
    part(spaceCard), room, part((store) => [!store.isReadOnly && optionsCard(store), endCard(store)]),
  ];
}
