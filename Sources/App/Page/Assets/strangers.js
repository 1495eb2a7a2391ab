// Open networks: the host's door, space for strangers, and copies with them.
import { get } from "./api.js";
import { act, ask, button, copyable } from "./dialogs.js";
import { card, h, notice, prose, quiet, settingRow, table } from "./dom.js";
import { ago, bytes, date, lines } from "./format.js";
import { input, option, textArea } from "./forms.js";
import { differences, loadSettings, save } from "./saving.js";
import { overview, redraw } from "./state.js";

const LINK_NUMBERS = 256;

/** @type {(values: Values, settings: Settings) => Promise<void>} */
function saveChanged(values, settings) {
  return save("settings", { values: differences(values, settings.values) }, settings);
}

/** @type {(strangers: Strangers) => Promise<void>} */
async function changeDoor({ door }) {
  const settings = await loadSettings();
  const { values } = settings;
  await ask("Open network", [
    h("p", {}, "Anybody who has the link can join. They learn this machine's address, and all their data passes through it."),
    option("Accept new strangers", "open", { checked: door?.isOpen ?? true }, "Those who have joined stay either way."),
    input("At most this many", "max", { type: "number", min: 0, max: 256, value: values["strangers.max"][0], required: true }),
    textArea("Limit on their traffic", "rate", values["strangers.rate"].join("\n"), {}, "In each direction, such as “8 Mbit/s”."),
    door && option("Replace the link", "replace"),
  ], "Save", (answers) => saveChanged({
    "strangers.door": [answers.has("open") ? "open" : door ? "closed" : "off"],
    "strangers.max": [answers.text("max")], "strangers.rate": lines(answers.text("rate")),
    "strangers.link_number": [`${(Number(values["strangers.link_number"][0]) + Number(answers.has("replace"))) % LINK_NUMBERS}`],
  }, settings));
  redraw();
}

/** @type {() => Promise<void>} */
async function changeOffer() {
  const settings = await loadSettings();
  await ask("Space for strangers", [
    h("p", {}, "You cannot know what they store. They get only space that is left after the whole capacity for members, which you can lower under Settings."),
    input("For all together", "capacity", { value: settings.values["strangers.capacity"][0], required: true },
      "With 0, they are asked to move their data, which is then deleted."),
    input("For each", "grant", { value: settings.values["strangers.grant"][0], required: true }),
  ], "Save", (answers) => saveChanged({ "strangers.capacity": [answers.size("capacity")], "strangers.grant": [answers.size("grant")] }, settings));
  redraw();
}

/** @type {(isOn: boolean) => Promise<void>} */
async function changeStoring(isOn) {
  const text = isOn ? "Replicas for which there are too few members will go to strangers. Several of them may be one person."
    : "What only strangers have is first copied to other members, which may take long.";
  await ask(isOn ? "Store with strangers?" : "Stop storing with strangers?", h("p", {}, text), "Continue", async () => {
    if (!isOn) await act("strangers/spare", {});
    await saveChanged({ "strangers.store": [`${isOn}`] }, await loadSettings());
  });
  redraw();
}

/** @type {(name: string) => Promise<void>} */
async function expel(name) {
  await ask(`Expel ${name}?`, [h("p", {}, "It can no longer reach its backups, and others lose the replicas that it holds."),
    option("Expel even if it has the only replica of some of my data", "force")],
  "Expel", (answers) => act("strangers/expel", { name, force: answers.has("force") }));
  redraw();
}

/** @type {(strangers: Strangers) => string} */
function offerText({ offer }) {
  if (!offer) return "none";
  if (offer.endsAt) return `withdrawn; their data will be deleted on ${date(offer.endsAt)}`;
  return `${bytes(offer.storedBytes ?? 0)} of ${bytes(offer.capacityBytes)}; there is room for ${bytes(offer.freeBytes ?? 0)} more`;
}

/** @type {(members: Members | null) => Promise<Child>} */
export async function strangersCard(members) {
  const strangers = /** @type {Strangers | null} */ (await get("strangers").catch(() => null));
  if (!strangers || !(members || strangers.isStranger)) return null;
  const { door, copies, isStranger, isPseudonymous } = strangers;
  const isHost = Boolean(members && !members.isHere);
  const mayTakePart = !isHost || Boolean(door);
  const doorText = door ? `${door.isOpen ? "anybody may join" : "closed to new strangers"}; ${door.count} of ${door.countMax}` : "off";
  const copiesText = copies ? `${copies.withStrangers} with strangers, ${copies.withFriends} with members` : "off";
  const { now, status } = overview;
  const holders = status.owner?.holders.filter(({ name }) => name?.startsWith("stranger-")) ?? [];
  return card("Strangers", [
    quiet(isStranger ? `This machine has joined an open network${isPseudonymous ? " under a pseudonym" : ""}. Its holders may all be one person.`
      : "Strangers join an open network with a link. They learn no name, and no address but the host's."),
    h("ul.list", {},
      isHost && settingRow("Open network", doorText, button("Change", () => changeDoor(strangers), { "aria-label": "Change: Open network" })),
      mayTakePart && !isPseudonymous && settingRow("Space for strangers", offerText(strangers), button("Change", changeOffer, { "aria-label": "Change: Space for strangers" })),
      mayTakePart && status.owner && settingRow("Your replicas with strangers", copiesText, !isStranger && button(copies ? "Turn off" : "Turn on", () => changeStoring(!copies)))),
    holders.length > 0 && table(["Stores for you", "Size", "Last seen"], holders.map(({ name, sealedBytes, lastSeen }) => [name, bytes(sealedBytes), ago(lastSeen, now)])),
    door?.link && [h("h3.label", {}, "The link for joining"), copyable(door.link)],
    door?.warning && notice("attention", prose(door.warning)),
    door?.strangers && door.count > 0 && table(["Stranger", "As a holder", "Joined", "Last seen", ""], door.strangers.map(({ node, holder, joinedAt, seenAt }) => [
      node.slice(0, 12), holder?.slice(0, 12) ?? "–", date(joinedAt), ago(seenAt, now), button("Expel", () => expel(node.slice(0, 12)), { class: "danger" })])),
  ]);
}
