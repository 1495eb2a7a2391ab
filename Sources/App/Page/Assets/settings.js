// Notifications, limits, and access to this page.
import { workCard } from "./activity.js";
import { channelsCard } from "./channels.js";
import { ask, button, show } from "./dialogs.js";
import { addStoreButtons, moveFriendsData } from "./disks.js";
import { card, h, heading, notice, prose, quiet, settingRow, table } from "./dom.js";
import { hasNetwork, moreFeaturesCard } from "./features.js";
import { friendName, lines } from "./format.js";
import { input, option, textArea } from "./forms.js";
import { changePassword } from "./login.js";
import { showPhrase } from "./phrase.js";
import { differences, loadSettings, save, submit } from "./saving.js";
import { access, afterJobs, live, overview, redraw } from "./state.js";
import { storeLink } from "./stores.js";

/** @typedef {{ key: string, label: string, help: string, none?: string, kind?: "list" | "flag" | "size" }} Setting */

const RATES = "One rule per line, such as “20 Mbit/s” or “08:00-18:00 2 Mbit/s”. The first rule that matches the time applies.";
/** @type {Record<string, Setting[]>} */
const GROUPS = {
  "Bandwidth and hours": [
    { key: "limits.up", label: "Upload limit", help: RATES, none: "unlimited", kind: "list" },
    { key: "limits.down", label: "Download limit", help: RATES, none: "unlimited", kind: "list" },
  ],
  "Space for members": [
    { key: "holder.capacity", label: "Capacity", help: "The most that this machine stores for others, such as 500 GB.", kind: "size" },
    { key: "holder.grant", label: "Default quota", help: "For each member that has no quota of its own. 0 means no limit.", none: "no limit", kind: "size" },
    { key: "holder.reserve_free", label: "Always keep free", help: "The node refuses data that would leave less than this on the disk.", kind: "size" },
  ],
  Redundancy: [
    { key: "owner.quorum", label: "Replicas of your data", help: "1 to 8, each on a different machine." },
    { key: "owner.pieces", label: "Erasure coding", help: "“2 of 4” stores pieces on 4 machines, of which any 2 suffice. Leave it empty for full replicas.", none: "off" },
    { key: "node.label", label: "Site name", help: "Give all machines in one building the same name. Replicas then go to other sites first.", none: "none" },
  ],
  Network: [
    { key: "broker.public_host", label: "Address in invitations", help: "The name or address at which members reach the machine that started the network.", none: "automatic" },
    { key: "links.map_ports", label: "Forward ports by UPnP", help: "Asks the router to open Quloud's ports to the internet.", kind: "flag" },
    { key: "page.hosts", label: "Other names of the web UI", help: "One per line, such as the name of a reverse proxy. Without its name, you cannot open the web UI there.", none: "none", kind: "list" },
  ],
};

/** These mean nothing without other members. */
const NETWORK_KEYS = /^(holder|owner|node|broker|links)\./;

/** @type {(settings: Settings) => Child} */
function groups(settings) {
  return Object.entries(GROUPS).map(([title, group]) => {
    const shown = group.filter(({ key }) => hasNetwork() || !NETWORK_KEYS.test(key));
    return shown.length > 0 && card(title, h("ul.list", {}, shown.map((setting) => settingLine(setting, settings))));
  });
}

/** @type {(setting: Setting) => Promise<void>} */
async function change({ key, label, help, none, kind }) {
  const settings = await loadSettings();
  const old = settings.values[key];
  const field = kind === "flag" ? option(label, "value", { checked: old[0] === "true" }, help)
    : kind === "list" ? textArea(label, "value", old.join("\n"), {}, help) : input(label, "value", { value: old[0] }, help);
  await ask(label, field, "Save", (answers) => {
    // What the list shows for an empty value may be typed.
    if (answers.text("value").toLowerCase() === none) answers.set("value", "");
    const words = kind === "flag" ? [String(answers.has("value"))] : lines(kind === "size" ? answers.size("value") : answers.exact("value"));
    return save("settings", { values: differences({ [key]: words }, settings.values) }, settings);
  });
  redraw();
}

/** @type {(setting: Setting, settings: Settings) => HTMLElement} */
function settingLine(setting, { values, overridden }) {
  const { key, label, none, kind } = setting;
  const text = kind === "flag" ? (values[key][0] === "true" ? "on" : "off") : values[key].join(", ");
  return settingRow(label, (none && text === "0 B" ? "" : text) || none,
    overridden.includes(key) ? quiet("Set by the environment") : button("Change", () => change(setting), { "aria-label": `Change: ${label}` }));
}

/** @type {(settings: Settings) => HTMLElement} */
function lanLine({ values, overridden }) {
  const [, host, port] = values["page.listen"][0].match(/^(.*):(\d+)$/) ?? [];
  const isOpen = !/^(127\.|localhost$|\[::1\]$)/.test(host);
  const next = isOpen ? `http://127.0.0.1:${port}/` : `https://${overview.host}.local:${port}/`;
  const toggle = async () => {
    if (!isOpen && !access.hasPassword) throw new Error("set a password first");
    const text = isOpen ? "The web UI will be reachable only on the machine itself, or through SSH." : "Other machines will reach the web UI over HTTPS. Browsers warn once about its certificate, which the node makes itself.";
    const changes = { "page.listen": [`${isOpen ? "127.0.0.1" : "0.0.0.0"}:${port}`], "page.own_certificate": isOpen ? [] : ["true"] };
    await ask(isOpen ? "Close the web UI to the network?" : "Open the web UI to the network?", h("p", {}, text), "Continue",
      async () => submit("settings", { values: changes }, await loadSettings()));
    await show("The web UI is moving", h("p", {}, "Sign in again at ", h("a", { href: next }, next), isOpen ? "." : ", or use the machine's address instead of its name."));
  };
  return settingRow("Access from the local network", isOpen ? "on" : "off",
    overridden.includes("page.listen") ? quiet("Set by the environment") : button(isOpen ? "Turn off" : "Turn on", toggle));
}

/** @type {() => HTMLElement} */
function versions() {
  const peers = overview.friends.map((friend) => {
    const runs = overview.status.owner?.holders.find((holder) => holder.node === friend.node)?.runs;
    return [friendName(friend), runs ? runs.version + (runs.isCompatible ? "" : " (incompatible)") : "not known yet"];
  });
  return table(["Machine", "Quloud"], [[`${overview.host} (this one)`, overview.version], ...peers]);
}

/** @type {LoadingView} */
export async function settingsView() {
  const settings = await loadSettings();
  return [
    heading("Settings", ["Changes are saved to ", h("code", {}, settings.file), ", which has many more options."]),
    settings.warnings.map((warning) => notice("attention", prose(warning))),
    live(() => workCard((title) => title.startsWith("Move"))),
    channelsCard(settings.channels),
    card("Disks and buckets", h("ul.list", {},
      overview.status.owner?.stores?.map((store) => settingRow(`Your store ${store.name}`, store.place, storeLink(store))),
      hasNetwork() && settings.friendsFolder && overview.status.holder && settingRow("Other members' data", afterJobs(async () => (await loadSettings()).friendsFolder), button("Move", moveFriendsData, { "aria-label": "Move other members' data" }))),
    overview.status.owner && addStoreButtons()),
    groups(settings),
    card("Security", h("ul.list", {},
      settingRow("Password", access.hasPassword ? "set" : "none", button(access.hasPassword ? "Change the password" : "Set a password", changePassword)),
      overview.status.owner && settingRow("Recovery phrase", "24 words", button("Show the phrase", showPhrase)),
      lanLine(settings))),
    moreFeaturesCard(),
    card("Versions", versions()),
  ];
}
