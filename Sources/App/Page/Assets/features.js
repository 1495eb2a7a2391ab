// Which parts of the web UI an owner sees: those that are set up, and those that they have asked for.
import { get } from "./api.js";
import { address, card, h, quiet, row } from "./dom.js";
import { access, overview } from "./state.js";

/** Sections that were opened since the page was loaded, or that were found in use. */
const wanted = new Set();

/** @type {() => boolean} */
export function hasNetwork() {
  const { owner, machine } = overview.status;
  return !owner?.isAlone || overview.friends.length > 0 || Boolean(machine.hub?.hosts.length);
}

/** @type {(section: string) => void} */
export function askFor(section) {
  wanted.add(section);
}

/** @type {(section: string) => boolean} */
export function isShown(section) {
  if (wanted.has(section)) return true;
  if (section === "friends") return hasNetwork();
  if (section === "sharing") return Boolean(overview.status.owner?.keyRequests.length) || overview.status.findings.some(({ name }) => name === "room_waits");
  return true;
}

/**
 * Shows Sharing as soon as one of its lists has an entry. A list that cannot be had leaves it under Settings.
 * @type {() => Promise<void>}
 */
export async function findSharing() {
  if (!access.isSignedIn || !overview.status.owner) return;
  /** @type {(() => Promise<boolean>)[]} */
  const questions = [
    async () => (/** @type {Share[]} */ (await get("shares"))).length > 0,
    async () => (/** @type {Vault[]} */ (await get("vaults"))).some((vault, index) => index > 0 || vault.needed > 0),
    async () => overview.friends.length > 0 && (/** @type {{ rooms: Room[] }} */ (await get("rooms"))).rooms.length > 0,
  ];
  for (const isUsed of questions) {
    if (await isUsed().catch(() => false)) return askFor("sharing");
  }
}

/** @type {() => Child} */
export function moreFeaturesCard() {
  /** @type {(section: string, label: string, text: string, action: string) => Child} */
  const offer = (section, label, text, action) => !isShown(section) &&
    h("li.stack", {}, h("div", {}, h("h3", {}, label), quiet(text)), row(h("a.button", { href: address(section) }, action)));
  const offers = [
    offer("friends", "Friends", "Back up to a friend's machine, or to a second one of your own.", "Back up with friends"),
    hasNetwork() && offer("sharing", "Sharing", "Give a member some files, or leave your keys with trustees.", "Open Sharing"),
  ].filter(Boolean);
  return offers.length > 0 && card("More features", h("ul.list", {}, offers));
}
