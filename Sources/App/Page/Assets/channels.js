// The ways in which the node reaches its owner.
import { post } from "./api.js";
import { ask, button, show, toast } from "./dialogs.js";
import { card, h, problemBox, quiet, settingRow } from "./dom.js";
import { input, onlyIf, option, select } from "./forms.js";
import { loadSettings, save } from "./saving.js";
import { redraw } from "./state.js";

/** @typedef {import("./forms.js").Answers} Answers */

const KINDS = [["ntfy", "ntfy"], ["mail", "Email"], ["gotify", "Gotify"], ["webhook", "Webhook"], ["ping", "Health check ping"]];
/** @type {Record<string, number>} */
const MAIL_PORTS = { smtp: 587, smtps: 465, relay: 25 };

/** @type {() => Child} */
function mailFields() {
  return [
    input("Email address", "target", { required: true, type: "email", multiple: true }),
    select("Send through", "route", [["smtp", "A mail server, with STARTTLS"], ["smtps", "A mail server, with TLS from the start"], ["relay", "A relay on your own network, without TLS"], ["sendmail", "This machine's sendmail"]], "smtp"),
    onlyIf("route", ["smtp", "smtps", "relay"],
      h("div.columns", {}, input("Server", "server", { required: true, placeholder: "mail.example" }),
        input("Port", "port", { type: "number", min: 1, max: 65535 }, "If empty, 587 for STARTTLS, 465 for TLS and 25 for a relay.")),
      onlyIf("route", ["smtp", "smtps"],
        h("div.columns", {}, input("User name", "user"), input("Mail password", "secret", { type: "password", autocomplete: "new-password" }))),
      input("Sender (optional)", "from", { type: "email" })),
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

/** @type {() => Promise<void>} */
async function addChannel() {
  const settings = await loadSettings();
  const untested = await ask("Add a notification", [
    select("Kind", "kind", KINDS, "ntfy"),
    onlyIf("kind", ["mail"], mailFields()),
    onlyIf("kind", ["ntfy", "gotify", "webhook", "ping"], input("URL", "target", { required: true, type: "url", placeholder: "https://" })),
    onlyIf("kind", ["ntfy", "gotify", "webhook"], input("Token or signing secret", "secret", { type: "password", autocomplete: "new-password" }, "Gotify needs one; for the others it is optional.")),
    input("Name (optional)", "name"),
    onlyIf("kind", ["ntfy", "mail", "gotify", "webhook"], option("Also report each finished backup", "backups", {}, "Problems, and their end, are always reported.")),
  ], "Add", async (answers) => {
    const kind = answers.text("kind");
    const name = answers.text("name") || kind;
    const values = { [kind]: [answers.text("target")], ...serverValues(answers), ...(answers.has("backups") && { on: ["attention", "loss", "recovered", "room_waits", "backup.finished"] }) };
    await save("channels/add", { name, values, secret: answers.exact("secret").trim() || undefined }, settings);
    return kind === "mail" && name;
  });
  redraw();
  // Mail has too many ways to go wrong to be taken on trust.
  if (untested) await test(untested);
}

/** @type {(channel: Section) => HTMLElement} */
function channelLine({ name, values, hasCommands }) {
  const remove = async () => {
    const settings = await loadSettings();
    await ask(`Remove ${name}?`, h("p", {}, "You will get no more messages through it."), "Remove", () => save("channels/remove", { name }, settings));
    redraw();
  };
  return settingRow(name, hasCommands ? "a shell command" : KINDS.flatMap(([kind]) => values[kind]).join(),
    button("Test", () => test(name), { "aria-label": `Test ${name}` }), button("Remove", remove, { "aria-label": `Remove ${name}` }));
}

/** @type {(channels: Section[]) => HTMLElement} */
export function channelsCard(channels) {
  return card("Notifications", channels.length ? h("ul.list", {}, channels.map(channelLine))
    : quiet("Nobody is told when a backup fails or a holder's disk dies. Add a way to reach you."), button("Add a notification", addChannel));
}
