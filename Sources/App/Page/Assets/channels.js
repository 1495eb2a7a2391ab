// The ways in which the node reaches its owner.
import { post } from "./api.js";
import { ask, button, show, toast } from "./dialogs.js";
import { card, h, problemBox, quiet, settingRow } from "./dom.js";
import { input, onlyIf, option, select } from "./forms.js";
import { differences, loadSettings, save } from "./saving.js";
import { redraw } from "./state.js";

/** @typedef {import("./forms.js").Answers} Answers */

const KINDS = [["ntfy", "ntfy"], ["mail", "Email"], ["gotify", "Gotify"], ["webhook", "Webhook"], ["ping", "Health check ping"]];
const BACKUPS = "backup.finished";
const KEPT = "Leave it empty to keep the saved one. A new address needs it again.";
/** @type {Record<string, number>} */
const MAIL_PORTS = { smtp: 587, smtps: 465, relay: 25 };

/** @type {(old: Values) => Child} */
function mailFields({ mail = [], smtp = [], smtp_tls: tls = [], smtp_user: user = [], mail_from: from = [] }) {
  const [, scheme, server, port] = smtp[0]?.match(/^(smtps?):\/\/(.*?)(?::(\d+))?\/?$/) ?? [];
  const route = !mail.length ? "smtp" : !scheme ? "sendmail" : tls[0] === "false" ? "relay" : scheme;
  return [
    input("Email address", "target", { required: true, type: "email", multiple: true, value: mail[0] }),
    select("Send through", "route", [["smtp", "A mail server, with STARTTLS"], ["smtps", "A mail server, with TLS from the start"], ["relay", "A relay on your own network, without TLS"], ["sendmail", "This machine's sendmail"]], route),
    onlyIf("route", ["smtp", "smtps", "relay"],
      h("div.columns", {}, input("Server", "server", { required: true, placeholder: "mail.example", value: server }),
        input("Port", "port", { type: "number", min: 1, max: 65535, value: port }, "If empty, 587 for STARTTLS, 465 for TLS and 25 for a relay.")),
      onlyIf("route", ["smtp", "smtps"],
        h("div.columns", {}, input("User name", "user", { value: user[0] }), input("Mail password", "secret", { type: "password", autocomplete: "new-password" }, mail.length > 0 && KEPT))),
      input("Sender (optional)", "from", { type: "email", value: from[0] })),
  ];
}

/** @type {(answers: Answers) => Values} */
function serverValues(answers) {
  const [route, server] = [answers.text("route"), answers.text("server")];
  if (!server) return {};
  const port = answers.text("port") || MAIL_PORTS[route];
  const sender = { mail_from: [answers.text("from")].filter(Boolean) };
  if (route === "relay") return { smtp: [`smtp://${server}:${port}`], smtp_tls: ["false"], ...sender };
  return { smtp: [`${route}://${server}:${port}`], smtp_user: [answers.text("user")].filter(Boolean), ...sender };
}

/** @type {(name: string) => Promise<void>} */
async function test(name) {
  /** @type {{ problem?: string, hint?: string }[]} */
  const [{ problem, hint = "" }] = await post("channels/test", { name });
  if (problem) show("The test failed", problemBox({ message: problem, hint }));
  else toast(`the test message was sent through ${name}`);
}

/** @type {(old: Values, kind?: string) => Child} */
function channelFields(old, kind) {
  return [
    onlyIf("kind", ["mail"], mailFields(old)),
    onlyIf("kind", ["ntfy", "gotify", "webhook", "ping"], input("URL", "target", { required: true, type: "url", placeholder: "https://", value: old[kind ?? ""]?.[0] })),
    onlyIf("kind", ["ntfy", "gotify", "webhook"],
      input("Token or signing secret", "secret", { type: "password", autocomplete: "new-password" }, kind ? KEPT : "Gotify needs one; for the others it is optional.")),
    onlyIf("kind", ["ntfy", "mail", "gotify", "webhook"],
      option("Also report each finished backup", "backups", { checked: old.on?.includes(BACKUPS) }, !kind && "Problems, and their end, are always reported.")),
  ];
}

/** @type {(answers: Answers) => string | undefined} */
function secretOf(answers) {
  return answers.exact("secret").trim() || undefined;
}

/** @type {() => Promise<void>} */
async function addChannel() {
  const settings = await loadSettings();
  const untested = await ask("Add a notification", [select("Kind", "kind", KINDS, "ntfy"), channelFields({}), input("Name (optional)", "name")], "Add", async (answers) => {
    const kind = answers.text("kind");
    const name = answers.text("name") || kind;
    const values = { [kind]: [answers.text("target")], ...serverValues(answers), ...(answers.has("backups") && { on: ["attention", "loss", "recovered", "room_waits", BACKUPS] }) };
    await save("channels/add", { name, values, secret: secretOf(answers) }, settings);
    return kind === "mail" && name;
  });
  redraw();
  // Mail has too many ways to go wrong to be taken on trust.
  if (untested) await test(untested);
}

/** @type {(name: string, kind: string) => Promise<void>} */
async function editChannel(name, kind) {
  const settings = await loadSettings();
  const old = settings.channels.find((channel) => channel.name === name)?.values ?? {};
  await ask(`Edit ${name}`, [h("input", { type: "hidden", name: "kind", value: kind }), channelFields(old, kind)], "Save", (answers) => {
    const mail = kind === "mail" && { smtp: [], smtp_tls: ["true"], smtp_user: [], mail_from: [], ...serverValues(answers) };
    const on = [...(old.on ?? []).filter((topic) => topic !== BACKUPS), ...(answers.has("backups") ? [BACKUPS] : [])];
    const hasTopics = kind !== "ping" && answers.has("backups") !== Boolean(old.on?.includes(BACKUPS));
    const values = differences({ [kind]: [answers.text("target")], ...mail, ...(hasTopics && { on }) }, old);
    return save("channels/edit", { name, values, secret: secretOf(answers) }, settings);
  });
  redraw();
  if (kind === "mail") await test(name);
}

/** @type {(channel: Section) => HTMLElement} */
function channelLine({ name, values, hasCommands }) {
  const remove = async () => {
    const settings = await loadSettings();
    await ask(`Remove ${name}?`, h("p", {}, "You will get no more messages through it."), "Remove", () => save("channels/remove", { name }, settings));
    redraw();
  };
  // An address that is kept in a file is the file's to change.
  const [kind] = KINDS.find(([one]) => values[one]?.length && (one === "mail" || /^https?:/i.test(values[one][0]))) ?? [];
  return settingRow(name, hasCommands ? "a shell command" : KINDS.flatMap(([kind]) => values[kind]).join(),
    button("Test", () => test(name), { "aria-label": `Test ${name}` }), kind && button("Edit", () => editChannel(name, kind), { "aria-label": `Edit ${name}` }),
    button("Remove", remove, { "aria-label": `Remove ${name}` }));
}

/** @type {(channels: Section[]) => HTMLElement} */
export function channelsCard(channels) {
  return card("Notifications", channels.length ? h("ul.list", {}, channels.map(channelLine))
    : quiet("Nobody is told when a backup fails or a disk dies. Add a way to reach you."), button("Add a notification", addChannel));
}
