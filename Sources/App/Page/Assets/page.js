// Starts the web UI, and shows the view that the address names.
import { eventsView } from "./activity.js";
import { ApiError, keepKey, pause, post, problemOf } from "./api.js";
import { backupsView, setView } from "./backups.js";
import { compareView } from "./compare.js";
import { button, toasts } from "./dialogs.js";
import { address, card, fill, h, heading, problemBox, quiet, row } from "./dom.js";
import { askFor, findSharing, isShown } from "./features.js";
import { friendsView } from "./friends.js";
import { helpButton } from "./help.js";
import { icon, mark } from "./icons.js";
import { gate, signIn, signInAgain, signInForm } from "./login.js";
import { overviewView } from "./overview.js";
import { restoreView } from "./restore.js";
import { answerView, resultView } from "./rooms.js";
import { setEditor } from "./set-editor.js";
import { settingsView } from "./settings.js";
import { setupWizard } from "./setup.js";
import { sharingView } from "./sharing.js";
import { access, loadAccess, loadOverview, overview } from "./state.js";
import { storeView } from "./stores.js";

/** @type {Map<string, View | LoadingView>} */
const VIEWS = new Map(Object.entries({
  overview: overviewView, "overview/events": eventsView, backups: backupsView, "backups/set": setView, "backups/edit": setEditor,
  restore: restoreView, "restore/compare": compareView, friends: friendsView, sharing: sharingView, "sharing/answer": answerView, "sharing/result": resultView,
  settings: settingsView, "settings/store": storeView,
}));
/** Other users of the node's machine see these, without names of files. */
const OPEN = ["overview", "backups", "friends"];
const SECTIONS = /** @type {const} */ (["overview", "backups", "restore", "friends", "sharing", "settings"]);

const main = h("main");
const outage = h("div.outage", { role: "alert" });
let turn = 0;
let sessionChanges = 0;

/** @type {(name: string) => string} */
function titled(name) {
  return name === "friends" ? "Members" : name[0].toUpperCase() + name.slice(1);
}

/** @type {() => void} */
function showTone() {
  document.querySelector("link[rel=icon]")?.setAttribute("href", `icon-${overview.tone}.svg`);
}

/** @type {() => void} */
function showSections() {
  for (const link of document.querySelectorAll(".sections a")) link.toggleAttribute("hidden", !isShown(link.getAttribute("href")?.slice(2) ?? ""));
}

/**
 * `isNew` is a step of navigation, as opposed to fresh content for the same view.
 * @type {(isNew: boolean) => Promise<void>}
 */
async function draw(isNew) {
  if (!main.isConnected) return;
  const mine = ++turn;
  const [, wanted = "", query] = location.hash.match(/^#\/([^?]*)\??(.*)$/) ?? [];
  const name = VIEWS.has(wanted) ? wanted : "overview";
  const [section] = name.split("/");
  askFor(section);
  showSections();
  for (const link of document.querySelectorAll(".sections a")) link.ariaCurrent = link.getAttribute("href") === address(section) ? "page" : null;
  if (isNew) for (const dialog of document.querySelectorAll("dialog")) dialog.close();
  main.ariaBusy = "true";
  let content;
  try {
    const isAllowed = access.isSignedIn || OPEN.includes(name);
    content = isAllowed ? await VIEWS.get(name)?.(new URLSearchParams(query)) : [heading(titled(section), null), card("Sign in", signInForm())];
  } catch (error) {
    content = [heading(titled(section), null), problemBox(problemOf(error)), row(h("a.button", { href: address(name === section ? "overview" : section) }, "Back"))];
  }
  if (mine !== turn) return;
  // Someone who steps through the snapshots with the keyboard stays in that list.
  const control = document.activeElement instanceof HTMLSelectElement && document.activeElement.name;
  fill(main, content);
  main.ariaBusy = null;
  document.title = `${titled(section)} – ${overview.host} – Quloud`;
  if (!isNew) return;
  const next = (control && main.querySelector(`select[name="${CSS.escape(control)}"]`)) || main.querySelector("h1");
  if (next instanceof HTMLElement) next.focus();
  scrollTo(0, 0);
}

/** @type {() => Child} */
function frame() {
  const signOut = () => changeSession(async () => {
    await post("leave");
    keepKey(null);
    await begin();
  });
  const links = SECTIONS.map((name) => h("a", { href: address(name) }, icon(name), h("span", {}, titled(name))));
  return h("div.frame", {},
    button("Skip to the content", () => main.querySelector("h1")?.focus(), { class: "skip" }),
    h("header.side", {}, mark(), h("nav.sections", { "aria-label": "Sections" }, links),
      h("div.who", {}, quiet(overview.host), helpButton(() => location.hash.slice(2).split("?")[0]), access.isSignedIn && button([icon("leave"), "Sign out"], signOut, { class: "link" }))),
    h("div.content", {}, outage, main, h("footer.help", {}, `Times and schedules are in the node's time zone, ${overview.timeZoneName ?? overview.timeZone}.`)));
}

/** @type {() => Promise<Child>} */
async function firstPage() {
  const code = new URLSearchParams(location.hash.slice(1)).get("code");
  let problem;
  if (code) {
    // The code is never sent in an address, and does not stay in the history.
    history.replaceState(null, "", location.pathname);
    problem = await signIn({ code }).then(() => undefined, problemOf);
  }
  await loadAccess();
  if (!access.isSignedIn && (problem || !access.showsStatus)) return gate("Sign in", signInForm(problem));
  if (!access.isSetUp) return setupWizard();
  await loadOverview();
  showTone();
  return frame();
}

/** @type {() => Promise<void>} */
async function begin() {
  const content = await firstPage().catch((error) => gate("Quloud is not ready", problemBox(problemOf(error)), row(button("Try again", begin))));
  fill(document.body, content, toasts);
  await draw(true);
  if (main.isConnected) findSharing().then(showSections);
}

/**
 * Nothing is asked of the node while nobody looks.
 * @type {() => Promise<void>}
 */
async function poll() {
  for (let failures = 0; ; await pause(2000)) {
    if (document.hidden || !main.isConnected) continue;
    try {
      await loadOverview(false);
      showTone();
      showSections();
      fill(outage);
      // A restart ends the sessions that began with a link.
      if (failures) await checkSession();
      failures = 0;
    } catch (error) {
      // One failure is most likely a reload.
      if (++failures < 2) continue;
      const isStarting = error instanceof ApiError && error.isStarting;
      fill(outage, h("p", {}, isStarting ? "The node is starting." : "The node is not responding.", " What you see may be out of date."));
    }
  }
}

/** @type {(change: () => Promise<void>) => Promise<void>} */
async function changeSession(change) {
  sessionChanges++;
  await change().finally(() => sessionChanges--);
}

/**
 * Every request that is under way learns that the session has ended, and drawing the form again would empty it.
 * @type {() => Promise<void>}
 */
async function checkSession() {
  if (!sessionChanges) await changeSession(followSession);
}

/** @type {() => Promise<void>} */
async function followSession() {
  const was = access.isSignedIn;
  await loadAccess();
  if (!was || access.isSignedIn) return;
  // What was typed into a form is worth keeping.
  const isEditing = access.hasPassword && document.querySelector("main form:not(.search), dialog[open] form");
  await (isEditing ? signInAgain().catch(begin) : begin());
}

addEventListener("hashchange", () => (location.hash.startsWith("#code=") ? begin() : draw(true)));
addEventListener("redraw", () => draw(false));
addEventListener("restart", begin);
addEventListener("signedout", checkSession);
begin().then(poll);
