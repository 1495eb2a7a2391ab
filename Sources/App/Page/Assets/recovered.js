// The end of a recovery in the wizard: what came back, and the sources that have not been heard.
import { ask, button } from "./dialogs.js";
import { diskChooser } from "./disk-chooser.js";
import { bucketFields, storeOf } from "./disks.js";
import { h, notice, problemBox, prose, quiet, row } from "./dom.js";
import { input } from "./forms.js";

/**
 * Sends a request to `setup/sources`, and shows its progress in the box.
 * @typedef {(request: object, box: HTMLElement) => Promise<void>} Supply
 */
/** @typedef {import("./forms.js").Answers} Answers */

/** @type {(setup: Setup) => string} */
export function recoveredTitle({ awaited, givenUp, problem }) {
  if (awaited.length) return "Newer backups may be elsewhere";
  if (problem) return "The recovery is incomplete";
  return givenUp.length ? "The recovery has finished" : "Your backups are back";
}

/** @type {(setup: Setup, supply: Supply) => Child} */
export function recoveredView(setup, supply) {
  const { awaited, givenUp, network, problem, summary, commands } = setup;
  const isOutside = network ? !network.isResumed : awaited.some((source) => source.needsNetwork);
  return [
    awaited.length > 0 && notice("attention", "The lost machine also backed up to the places below, which have not answered yet. ",
      "You can restore now, but this machine makes no backups until each has answered or you have given it up."),
    problem && problemBox(problem),
    isOutside && networkCard(network, supply),
    awaited.map((source) => sourceCard(source, network, supply)),
    network?.isResumed && notice(network.problem ? "attention" : "good", "This machine hosts your network again. Its members need no new invitation.",
      network.problem && ` They could not be asked: ${network.problem}.`),
    givenUp.length > 0 && notice("note", `You have given up ${givenUp.join(", ")}. Snapshots that were only there are not included.`),
    h("pre", {}, summary),
    commands.length > 0 && notice("attention", "The recovered settings run the shell commands listed above. Go on only if you recognise them."),
  ];
}

/** @type {(title: string, text: Child, ...actions: Child[]) => HTMLElement} */
function entry(title, text, ...actions) {
  return notice("note", h("section.stack", { "aria-label": title }, h("h2", {}, title), text, row(actions)));
}

/** @type {(title: string, fields: Child, label: string, supply: Supply, request: (answers: Answers) => object) => Promise<void>} */
function dialog(title, fields, label, supply, request) {
  const progress = h("div.stack");
  return ask(title, [fields, progress], label, (answers) => supply(request(answers), progress));
}

/** @type {(network: FormerNetwork | undefined, supply: Supply) => HTMLElement} */
function networkCard(network, supply) {
  const { role = "member", address, name, hostName, problem } = network ?? {};
  if (role === "external") {
    return entry("Your network", quiet("The lost machine used an external broker. To return to it, stop the node, and run ",
      h("code", {}, `quloud recover --broker ${address ?? "ADDRESS"}`), " with your login options."));
  }
  if (role === "host") {
    const port = input("Port", "port", { type: "number", min: 1, max: 65535, value: address?.split(":").at(-1), required: true }, "The members expect the lost machine's port.");
    return entry("Your network", quiet(`The lost machine hosted a network, and this one does not yet: ${problem}.`),
      button("Host it again", () => dialog("Host the network again", port, "Start", supply, (answers) => ({ port: Number(answers.text("port")) }))));
  }
  const isOpen = role === "stranger";
  const text = isOpen ? "The lost machine was in an open network. Join it again with its link."
    : `Ask the administrator of ${hostName ?? "the machine that started your network"}${address ? ` (${address})` : ""} to choose Replace machine beside ${name ?? "the lost machine"}, under Members.`;
  const field = isOpen ? input("Link", "invitation", { required: true, value: address }, "From your backup. Use the newer link if its host has replaced it.")
    : input("Invitation", "invitation", { required: true, placeholder: `${address ?? "hub.example:4222"} 7-river-ladder` }, "The address and the code.");
  return entry("Your network", quiet(text),
    button(isOpen ? "Join again" : "Enter the invitation", () => dialog("Return to the network", field, "Join", supply, (answers) => ({ invitation: answers.text("invitation") }))));
}

/** @type {(source: AwaitedSource, network: FormerNetwork | undefined, supply: Supply) => HTMLElement} */
function sourceCard(source, network, supply) {
  const { id, kind, name, place, problem, needsNetwork } = source;
  const title = { disk: `The disk ${name}`, bucket: `The bucket ${name}`, remote: `The remote ${name}`, member: `The member ${name}`, network: "The other holders" }[kind];
  /** @type {(label: string, work: () => unknown, style?: string) => HTMLElement} */
  const action = (label, work, style) => button(label, work, { "aria-label": `${label}: ${name}`, class: style });
  const giveUp = action("Give up", () => dialog(`Give up ${name}?`,
    h("p", {}, "Do this only if it is gone for good. Backups then go on from what has been recovered, without the snapshots that are only there."),
    "Give up", supply, () => ({ without: id })), "danger");
  const store = (/** @type {Answers} */ answers) => ({ store: storeOf(answers) });
  const why = problem && quiet(prose(problem));
  if (kind === "disk") {
    const choose = () => dialog(`Read the disk ${name}`, diskChooser({ isForRecovery: true, name: () => name, wanted: id }), "Read", supply, store);
    return entry(title, [quiet(`It was mounted on ${place}. Plug it in.`), why], action("Choose the disk", choose), giveUp);
  }
  if (kind === "bucket") {
    return entry(title, [quiet(`It is ${place} at ${source.endpoint}. You need an access key for it.`), why],
      action("Enter a key", () => dialog(`Read the bucket ${name}`, bucketFields(source), "Read", supply, store)), giveUp);
  }
  if (kind === "remote") {
    const steps = `It is ${place}. In a terminal, set it up with \`rclone config\`, and run \`sudo quloud stores add ${name} ${place}\`.`;
    return entry(title, [quiet(prose(steps)), why], giveUp);
  }
  if (needsNetwork) return entry(title, quiet("It can be asked once this machine is back in your network."), giveUp);
  const advice = network?.isResumed ? "It has to be switched on, and the address that it had for the lost machine has to lead to this one." : "It has to be switched on.";
  return entry(title, [quiet(advice, " The running node keeps asking, so you need not wait here."), why],
    action("Ask again", () => dialog(`Ask ${name} again`, h("p", {}, "This can take a minute."), "Ask", supply, () => ({}))), giveUp);
}
