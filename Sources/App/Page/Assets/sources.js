// The parts of a set besides its folders: databases, and what is left out.
import { post } from "./api.js";
import { ask, button, copyable } from "./dialogs.js";
import { badge, fill, h, more, quiet, row } from "./dom.js";
import { count } from "./format.js";
import { choice, input, onlyIf, select } from "./forms.js";
import { icon } from "./icons.js";

/**
 * They make a login that needs no password and can only read.
 * @type {(user: string) => Record<string, string>}
 */
function loginCommands(user) {
  return {
    postgresql: `sudo -u postgres psql -c 'CREATE ROLE "${user}" LOGIN BYPASSRLS IN ROLE pg_read_all_data'`,
    mariadb: `sudo mariadb -e "CREATE USER '${user}'@localhost IDENTIFIED VIA unix_socket; GRANT SELECT, SHOW VIEW, TRIGGER, EVENT ON *.* TO '${user}'@localhost"`,
  };
}

/**
 * Returns its URL, once the node has been able to read it.
 * @type {(user: string) => Promise<string>}
 */
function askForDatabase(user) {
  const commands = Object.entries(loginCommands(user)).map(([server, command]) => onlyIf("server", [server], copyable(command)));
  return ask("Add a database", [
    select("Server", "server", [["postgresql", "PostgreSQL"], ["mariadb", "MariaDB"]], "postgresql"),
    input("Database", "database", { required: true }),
    choice("Login", "login", [
      ["password", "With a password", "Such as the one that your application uses. This also reaches a server in a container."],
      ["local", `As the node's user, ${user}`, "For a server that is installed on this machine."]]),
    onlyIf("login", ["password"],
      h("div.columns", {}, input("Host", "host", { value: "127.0.0.1", required: true }), input("Port (optional)", "port", { type: "number", min: 1, max: 65535 })),
      h("div.columns", {}, input("User name", "user", { required: true }), input("Database password", "secret", { type: "password", autocomplete: "new-password" }))),
    onlyIf("login", ["local"], quiet("Only root can create that login. Run this once on the node's machine:"), commands),
  ], "Connect", async (answers) => {
    const port = answers.text("port") && `:${answers.text("port")}`;
    const url = `${answers.text("server")}://${answers.text("user") || user}@${answers.text("host")}${port}/${answers.text("database")}`;
    await post("dumps/connect", { url, secret: answers.exact("secret") || undefined });
    return url;
  });
}

/**
 * Changes `urls` in place.
 * @type {(urls: string[], user: string) => Child}
 */
export function databaseList(urls, user) {
  const list = h("ul.list.paths");
  const draw = () => fill(list, urls.map((url) => h("li", {}, icon("backups"), h("span", {}, url), button("Remove", () => {
    urls.splice(urls.indexOf(url), 1);
    draw();
  }, { "aria-label": `Remove ${url}` }))));
  draw();
  return [quiet("Each backup dumps these PostgreSQL and MariaDB databases while they keep running."), list, row(button([icon("add"), "Add a database"], async () => {
    const url = await askForDatabase(user);
    if (!urls.includes(url)) urls.push(url);
    draw();
  }))];
}

/** @type {(paths: string[], patterns: string[], ignoresCase: boolean) => Promise<Child>} */
export async function excludePreview(paths, patterns, ignoresCase) {
  if (!paths.length || !patterns.length) return null;
  /** @type {{ patterns: { pattern: string, matches: number, examples: string[] }[], isComplete: boolean }} */
  const report = await post("sets/excludes", { paths, patterns, ignoresCase });
  const items = report.patterns.filter(({ pattern }) => !/^[#!]/.test(pattern)).map(({ pattern, matches, examples }) => {
    const advice = /[,;] /.test(pattern) ? " Put each pattern on a line of its own." : !ignoresCase && /\p{L}/u.test(pattern) && " Upper and lower case count.";
    return h("li", {}, matches ? more(`${pattern} matches ${count(matches, "item")}`, h("pre", {}, examples.join("\n")))
      : [h("code", {}, pattern), " ", badge("attention", report.isComplete ? "matches nothing" : "no match so far"), advice]);
  });
  return [h("ul.list", {}, items), !report.isComplete && h("p.help", {}, "The folders are large, so this covers only a part of them.")];
}
