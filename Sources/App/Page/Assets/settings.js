// Notifications, limits, and access to this page.
import { post } from "./api.js";
import { ask, button, show, toast } from "./dialogs.js";
import { card, h, heading, notice, problemBox, prose, quiet, row, table } from "./dom.js";
import { friendName, lines } from "./format.js";
import { input, onlyIf, option, select, textArea } from "./forms.js";
import { changePassword } from "./login.js";
import { showPhrase } from "./phrase.js";
import { differences, loadSettings, save, submit } from "./saving.js";
import { access, overview, redraw } from "./state.js";

/** @typedef {{ key: string, label: string, help: string, none?: string, kind?: "list" | "flag" | "size" }} Setting */

const RATES = "One rule per line, such as “20 Mbit/s” or “08:00-18:00 2 Mbit/s”. The first rule that matches the time applies.";
/** @type {Record<string, Setting[]>} */
const GROUPS = {
  "Bandwidth and hours": [
    { key: "limits.up", label: "Upload limit", help: RATES, none: "unlimited", kind: "list" },
    { key: "limits.down", label: "Download limit", help: RATES, none: "unlimited", kind: "list" },
  ],
  "Space for friends": [
    { key: "holder.capacity", label: "Capacity", help: "The most that this machine stores for others, such as 500 GB.", kind: "size" },
    { key: "holder.grant", label: "Default quota", help: "For each friend who has no quota of their own. 0 means no limit.", none: "no limit", kind: "size" },
    { key: "holder.reserve_free", label: "Always keep free", help: "The node refuses data that would leave less than this on the disk.", kind: "size" },
  ],
  Redundancy: [
    { key: "owner.quorum", label: "Copies of your data", help: "1 to 8, each on a different machine." },
    { key: "owner.pieces", label: "Erasure coding", help: "“2 of 4” stores pieces on 4 machines, of which any 2 suffice. Leave it empty for full copies.", none: "off" },
    { key: "node.label", label: "Site name", help: "Give all machines in one building the same name. Copies then go to other sites first.", none: "none" },
  ],
  Network: [
    { key: "broker.public_host", label: "Address in invitations", help: "The name or address at which friends reach the machine that started the network.", none: "automatic" },
    { key: "links.map_ports", label: "Forward ports by UPnP", help: "Asks the router to open Quloud's ports to the internet.", kind: "flag" },
    { key: "page.hosts", label: "Other names of this page", help: "One per line, such as the name of a reverse proxy. Without its name, you cannot open this page there.", none: "none", kind: "list" },
  ],
};
const KINDS = [["ntfy", "ntfy"], ["mail", "Email"], ["gotify", "Gotify"], ["webhook", "Webhook"], ["ping", "Health check ping"]];

/** @type {(label: string, value: Child, ...controls: Child[]) => HTMLElement} */
function line(label, value, ...controls) {
  return h("li.setting", {}, h("span", {}, label), h("span.quiet", {}, value), row(controls));
}

/** @type {(setting: Setting) => Promise<void>} */
async function change({ key, label, help, kind }) {
  const settings = await loadSettings();
  const old = settings.values[key];
  const field = kind === "flag" ? option(label, "value", { checked: old[0] === "true" }, help)
    : kind === "list" ? textArea(label, "value", old.join("\n"), {}, help) : input(label, "value", { value: old[0] }, help);
  await ask(label, field, "Save", (answers) => {
    const words = kind === "flag" ? [String(answers.has("value"))] : lines(kind === "size" ? answers.size("value") : answers.exact("value"));
    return save("settings", { values: differences({ [key]: words }, settings.values) }, settings);
  });
  redraw();
}

/** @type {(setting: Setting, settings: Settings) => HTMLElement} */
function settingLine(setting, { values, overridden }) {
  const { key, label, none, kind } = setting;
  const text = kind === "flag" ? (values[key][0] === "true" ? "on" : "off") : values[key].join(", ");
  return line(label, (none && text === "0 B" ? "" : text) || none,
    overridden.includes(key) ? quiet("Set by the environment") : button("Change", () => change(setting), { "aria-label": `Change: ${label}` }));
}

/** @type {() => Promise<void>} */
async function addChannel() {
  const settings = await loadSettings();
  await ask("Add a notification", [
    select("Kind", "kind", KINDS, "ntfy"),
    onlyIf("kind", ["mail"], input("Email address", "target", { required: true, type: "email", multiple: true }, "Sent through this machine's sendmail, which has to be set up.")),
    onlyIf("kind", ["ntfy", "gotify", "webhook", "ping"], input("URL", "target", { required: true, type: "url", placeholder: "https://" })),
    onlyIf("kind", ["ntfy", "gotify", "webhook"], input("Token or signing secret", "secret", { type: "password", autocomplete: "new-password" }, "Gotify needs one; for the others it is optional.")),
    input("Name (optional)", "name"),
    onlyIf("kind", ["ntfy", "mail", "gotify", "webhook"], option("Also report each finished backup", "backups", {}, "Problems, and their end, are always reported.")),
  ], "Add", (answers) => {
    const kind = answers.text("kind");
    const values = { [kind]: [answers.text("target")], ...(answers.has("backups") && { on: ["attention", "loss", "recovered", "backup.finished"] }) };
    return save("channels/add", { name: answers.text("name") || kind, values, secret: answers.text("secret") || undefined }, settings);
  });
  redraw();
}

/** @type {(channel: Section) => HTMLElement} */
function channelLine({ name, values, hasCommands }) {
  const test = async () => {
    /** @type {{ problem?: string, hint?: string }[]} */
    const [{ problem, hint = "" }] = await post("channels/test", { name });
    if (problem) show("The test failed", problemBox({ message: problem, hint }));
    else toast(`the test message was sent through ${name}`);
  };
  const remove = async () => {
    const settings = await loadSettings();
    await ask(`Remove ${name}?`, h("p", {}, "You will get no more messages through it."), "Remove", () => save("channels/remove", { name }, settings));
    redraw();
  };
  return line(name, hasCommands ? "a shell command" : KINDS.flatMap(([kind]) => values[kind]).join(),
    button("Test", test, { "aria-label": `Test ${name}` }), button("Remove", remove, { "aria-label": `Remove ${name}` }));
}

/** @type {(settings: Settings) => HTMLElement} */
function lanLine({ values, overridden }) {
  const [, host, port] = values["page.listen"][0].match(/^(.*):(\d+)$/) ?? [];
  const isOpen = !/^(127\.|localhost$|\[::1\]$)/.test(host);
  const next = isOpen ? `http://127.0.0.1:${port}/` : `https://${overview.host}.local:${port}/`;
  const toggle = async () => {
    if (!isOpen && !access.hasPassword) throw new Error("set a password first");
    const text = isOpen ? "This page will be reachable only on the machine itself, or through SSH." : "Other machines will reach this page over HTTPS. Browsers warn once about its certificate, which the node makes itself.";
    const changes = { "page.listen": [`${isOpen ? "127.0.0.1" : "0.0.0.0"}:${port}`], "page.own_certificate": isOpen ? [] : ["true"] };
    await ask(isOpen ? "Close this page to the network?" : "Open this page to the network?", h("p", {}, text), "Continue",
      async () => submit("settings", { values: changes }, await loadSettings()));
    await show("This page is moving", h("p", {}, "Sign in again at ", h("a", { href: next }, next), isOpen ? "." : ", or use the machine's address instead of its name."));
  };
  return line("Access from the local network", isOpen ? "on" : "off",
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
    card("Notifications", settings.channels.length ? h("ul.list", {}, settings.channels.map(channelLine))
      : quiet("Nobody is told when a backup fails or a friend's disk dies. Add a way to reach you."), button("Add a notification", addChannel)),
    Object.entries(GROUPS).map(([title, group]) => card(title, h("ul.list", {}, group.map((setting) => settingLine(setting, settings))))),
    card("Security", h("ul.list", {},
      line("Password", access.hasPassword ? "set" : "none", button(access.hasPassword ? "Change the password" : "Set a password", changePassword)),
      overview.status.owner && line("Recovery phrase", "24 words", button("Show the phrase", showPhrase)),
      lanLine(settings))),
    card("Versions", versions()),
  ];
}
