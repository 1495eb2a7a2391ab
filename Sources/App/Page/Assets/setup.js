// The first run: a password, and then a disk, a bucket, a network, or a recovery.
import { ApiError, get, pause, post } from "./api.js";
import { button } from "./dialogs.js";
import { diskChooser } from "./disk-chooser.js";
import { bucketFields, bucketTraffic, diskField, diskOf, loadDisks, storeOf } from "./disks.js";
import { fill, h, more, notice, problemBox, prose, quiet, row } from "./dom.js";
import { choice, form, input, onlyIf, option, select, textArea } from "./forms.js";
import { helpButton } from "./help.js";
import { icon } from "./icons.js";
import { gate, passwordFields, setPassword } from "./login.js";
import { phraseCheck, phraseView, printButton } from "./phrase.js";
import { recoveredTitle, recoveredView } from "./recovered.js";
import { access, loadAccess } from "./state.js";

const root = h("div");
/** @type {Pick<Setup, "name" | "isInContainer" | "warning" | "freeBytes">} */
let machine = { name: "", isInContainer: false };
/** @type {Disk[]} */
let disks = [];

// The browser's Back button does what the one in the form does, unless the setup is running.
addEventListener("popstate", () => root.querySelector("progress") || /** @type {HTMLElement?} */ (root.querySelector(".back"))?.click());

/** @type {(title: string, ...content: Child[]) => void} */
function step(title, ...content) {
  fill(root, gate(title, content, row(helpButton(() => "setup"))));
  root.querySelector("h1")?.focus();
}

/** @type {(next: () => void) => void} */
function enterStep(next) {
  if (!history.state) history.pushState("step", "");
  next();
}

/** @type {() => Promise<HTMLElement>} */
export async function setupWizard() {
  /** @type {Setup} */
  const setup = await get("setup");
  machine = setup;
  disks = await loadDisks();
  if (!access.hasPassword) passwordStep();
  else if (setup.phase === "working" || setup.phase === "done") resume();
  else if (setup.hasJoined) recoverStep(true);
  else chooseStep();
  return root;
}

/** @type {() => void} */
function passwordStep() {
  step("Welcome to Quloud", quiet("First, choose the password for the web UI. Whoever knows it can read every file on this machine."),
    form(passwordFields(), "Continue", async (answers) => {
      await setPassword(answers);
      chooseStep();
    }));
}

/** @type {() => void} */
function chooseStep() {
  /** @type {(name: "add" | "backups" | "sharing" | "friends" | "restore", title: string, text: string, next: () => void) => HTMLElement} */
  const way = (name, title, text, next) =>
    h("button.way", { onclick: () => enterStep(next) }, icon(name), h("span", {}, h("span.title", {}, title), h("span.help", {}, text)));
  step("Set up this machine", machine.warning && problemBox(machine.warning),
    way("backups", "Back up to a disk", "A USB disk, or a second disk in this machine. You can back up to friends later.", diskStep),
    way("sharing", "Back up to a bucket", "S3-compatible storage, such as Backblaze B2 or Garage.", bucketStep),
    way("add", "Start a new network", "This is the first machine. You invite the others afterwards.", createStep),
    way("friends", "Join a friend", "You have an invitation to an existing network.", joinStep),
    way("sharing", "Join an open network", "You have its link. Your backups go to strangers.", linkStep),
    way("restore", "Recover a lost machine", "You have its recovery phrase of 24 words.", () => recoverStep(false)));
}

/** @type {() => Child} */
function machineFields() {
  const isLocal = ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);
  return [
    input("Name of this machine", "name", { value: machine.name, required: true, placeholder: "nas" }, "Shown in snapshots and notifications."),
    // A container knows only its own address, which no other machine can reach.
    machine.isInContainer && input("Address of this machine", "address", { value: isLocal ? "" : location.hostname, required: true },
      "Where the other machines reach it. For members outside your home network, use a public name."),
  ];
}

/** @type {() => Child} */
function storageFields() {
  const copies = [["1", "1 replica: I have one other machine"], ["2", "2 replicas: I have two"], ["3", "3 replicas: I have three or more"]];
  const usable = disks.filter((disk) => disk.suitsFriends && !disk.isSystem);
  const gigabytes = Math.max(1, Math.min(100, Math.floor((machine.freeBytes ?? Infinity) / 2e9)));
  return [
    select("Replicas of your data", "copies", copies, "1", "Each replica is on a different machine. Raise this under Settings as members join."),
    usable.length > 0 && diskField("Disk for other members' backups", usable, ["own", "Beside the node's own data", "You can move them later, under Settings."]),
    input("Space for other members' backups", "capacity", { value: `${gigabytes} GB`, required: true }),
  ];
}

/** @type {() => Child} */
function lanField() {
  // On plain HTTP, the node listens only on its own machine.
  return location.protocol === "https:" && option("Allow the web UI on the local network", "lan", { checked: true },
    "Over HTTPS, with your password. Otherwise it is reachable only on the machine itself, or through SSH.");
}

/** @type {(isHost: boolean) => Child} */
function routerFields(isHost) {
  return more("Members outside your home network",
    isHost && !machine.isInContainer && input("Public name or address", "publicHost", { placeholder: "hub.example" }, "What invitations will name. Forward port 4222 to this machine."),
    option("Ask the router to forward the ports (UPnP)", "mapsPorts", {}, "This opens them to the internet."));
}

/** @type {(help: string) => Child} */
function invitationField(help) {
  return input("Invitation", "invitation", { required: true, placeholder: "hub.example:4222 7-river-ladder" }, help);
}

/** @type {() => void} */
function diskStep() {
  setupForm("Back up to a disk", "create", "Start", [
    diskChooser(), machineFields(), lanField()]);
}

/** @type {() => void} */
function bucketStep() {
  setupForm("Back up to a bucket", "create", "Start", [
    bucketFields(), bucketTraffic(), machineFields(), lanField()]);
}

/** @type {() => void} */
function createStep() {
  setupForm("Start a new network", "create", "Start", [
    quiet("The other machines find each other through this one, so it should be on most of the time."),
    machineFields(), storageFields(), lanField(), routerFields(true)]);
}

/** @type {() => void} */
function joinStep() {
  setupForm("Join a friend", "join", "Join", [
    invitationField("The address and the code. Your friend gets them under Members, with Invite."),
    machineFields(), storageFields(), lanField(), routerFields(false)]);
}

/** @type {() => void} */
function linkStep() {
  setupForm("Join an open network", "join", "Join", [
    input("Link", "invitation", { required: true, placeholder: "quloud://hub.example:4222/…" }, "Keep it with your recovery phrase: a recovery needs both. Joining may take a minute."),
    option("Join under a pseudonym", "pseudonymous", {}, "This machine can then only back up, and never join a friend. You cannot choose this later."),
    input("Replicas of your data", "copies", { type: "number", min: 1, max: 8, value: 3, required: true }, "Each is with a different stranger, but several strangers may be one person."),
    lanField()]);
}

/** @type {(hasJoined: boolean) => void} */
function recoverStep(hasJoined) {
  const role = [
    quiet("If it backed up to several places, start with any of them. The recovery finds the others."),
    choice("What was the lost machine?", "role", [
      ["member", "It had joined a friend", "Ask that friend to choose Replace machine beside its name under Members."],
      ["host", "It started the network", "This machine needs the address that the lost one had, so that the other members find it."],
      ["disk", "It backed up to a disk", "Your own, or one that a friend has handed back."],
      ["bucket", "It backed up to a bucket", "You need an access key for it."]]),
    onlyIf("role", ["disk"], diskChooser({ isForRecovery: true })),
    onlyIf("role", ["bucket"], bucketFields()),
    onlyIf("role", ["member"], invitationField("The address and the code of the new invitation, or the link of an open network.")),
    onlyIf("role", ["host"], input("Port", "port", { type: "number", min: 1, max: 65535, value: 4222, required: true })),
  ];
  setupForm("Recover a lost machine", "recover", "Recover", [
    hasJoined ? notice("note", "This machine has joined the network. Only the recovery itself is left.") : role,
    textArea("Recovery phrase", "phrase", "", { required: true, rows: 4 }, "All 24 words, in order."), machineFields(), lanField()]);
}

/** @type {(title: string, action: string, label: string, fields: Child) => void} */
function setupForm(title, action, label, fields) {
  const progress = h("div.stack");
  step(title, form([fields, progress], label, async (answers) => {
    const text = (/** @type {string} */ name) => answers.text(name) || undefined;
    const number = (/** @type {string} */ name) => Number(answers.text(name)) || undefined;
    // A form either offers space to friends, or names a store.
    await post("setup", {
      ...(answers.has("capacity") ? { friendsDisk: diskOf(answers) } : { store: storeOf(answers) }),
      action, allowsLAN: answers.has("lan"), copies: number("copies"), capacity: answers.size("capacity") || undefined, port: number("port"),
      publicHost: text("publicHost"), mapsPorts: answers.has("mapsPorts"), phrase: text("phrase"),
      invitation: answers.has("pseudonymous") ? `${text("invitation")} --pseudonymous` : text("invitation"),
      name: text("name"), address: text("address"), pageHost: location.hostname, waitsForSources: true,
    });
    await follow(progress);
  }, button("Back", chooseStep, { class: "back" })));
}

/** @type {() => void} */
function resume() {
  const progress = h("div.stack");
  step("Setting up", progress);
  follow(progress).catch((problem) => step("The setup failed", problemBox(problem), row(button("Back", chooseStep))));
}

/**
 * Shows the work until it ends, and goes on to its result. Throws what went wrong.
 * @type {(box: HTMLElement, isForSource?: boolean) => Promise<void>}
 */
async function follow(box, isForSource) {
  const notes = h("div.quiet", { role: "status" });
  fill(box, h("progress", { "aria-label": "Setting up" }), notes, row(button("Stop", () => post("setup/cancel"))));
  try {
    for (;;) {
      /** @type {Setup} */
      const setup = await get("setup");
      if (setup.phase === "done") {
        conclude(setup);
        if (isForSource && setup.sourceProblem) throw new ApiError(setup.sourceProblem, 400);
        return;
      }
      if (setup.phase !== "working") throw new ApiError(setup.problem ?? { message: "the node was restarted", hint: "try again" }, 400);
      fill(notes, setup.notes.slice(-3).map((note) => h("p", {}, prose(note))));
      await pause(500);
    }
  } catch (error) {
    // The node has started while this tab was asleep.
    if (!(error instanceof ApiError) || error.status !== 404) throw error;
    await enter();
  } finally {
    fill(box);
  }
}

/** @type {(setup: Setup) => void} */
function conclude(setup) {
  const { phrase, problem, nextAddress } = setup;
  const finish = async () => {
    // It may have started by itself, and moved.
    await post("setup/finish").catch(() => {});
    if (!nextAddress) return enter();
    step("This machine is set up", h("p", {}, "As you chose, the web UI is now reachable only on the machine itself, at ", h("code", {}, nextAddress), "."));
  };
  if (phrase && problem) {
    return step("The store was not added", problemBox(problem), quiet("The node itself is set up."),
      row(button("Continue", () => phraseStep(phrase, finish, Boolean(nextAddress)), { class: "primary" })));
  }
  if (phrase) return phraseStep(phrase, finish, Boolean(nextAddress));
  /** @type {import("./recovered.js").Supply} */
  const supply = (request, box) => post("setup/sources", request).then(() => follow(box, true));
  step(recoveredTitle(setup), recoveredView(setup, supply),
    row(button("Continue to your files", () => {
      history.replaceState(null, "", "#/restore");
      return finish();
    }, { class: "primary" })));
}

/** @type {(phrase: Phrase, finish: () => Promise<void>, isMoving: boolean) => void} */
function phraseStep(phrase, finish, isMoving) {
  const checkStep = () => {
    const { fields, check } = phraseCheck(phrase);
    step("Check your copy", quiet("Enter these words from your paper."), form(fields, "Finish", async (answers) => {
      check(answers);
      // Where the page has moved, the overview asks for the check again.
      await (isMoving ? post("phrase/checked").catch(() => {}) : started().then(() => post("phrase/checked")));
      await finish();
    }, button("Show the phrase again", () => phraseStep(phrase, finish, isMoving))));
  };
  step("Write down your recovery phrase", phraseView(phrase),
    row(button("I have written it down", checkStep, { class: "primary" }), printButton(phrase)));
}

/** @type {() => Promise<void>} */
async function started() {
  await post("setup/finish").catch(() => {});
  for (await loadAccess(); !access.isSetUp; await loadAccess()) await pause(250);
}

/** @type {() => Promise<void>} */
async function enter() {
  await started();
  dispatchEvent(new Event("restart"));
}
