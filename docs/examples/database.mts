// Uploads an SQLite database to a Quloud node, or downloads a version of it.
//
//   export QULOUD_URL=https://nas.example:7856 QULOUD_TOKEN=...
//   node database.mts upload NAME FILE
//   node database.mts download NAME FILE [BEFORE]
//
// Uploading needs a token with --append, and downloading one with --read.
// BEFORE is a time such as 2027-03-01T12:00Z. It needs Node.js 24 or newer, and no packages.

import { createHash } from "node:crypto";
import { createReadStream, createWriteStream, openAsBlob } from "node:fs";
import { link, mkdtemp, rm } from "node:fs/promises";
import { DatabaseSync, backup } from "node:sqlite";
import { pipeline } from "node:stream/promises";

async function request(name: string, query: string, options: RequestInit = {}): Promise<Response> {
  const url = `${process.env.QULOUD_URL}/api/v1/databases/${encodeURIComponent(name)}/content${query}`;
  const response = await fetch(url, { ...options, headers: { Authorization: `Bearer ${process.env.QULOUD_TOKEN}` } });
  if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
  return response;
}

async function upload(name: string, file: string, copy: string): Promise<void> {
  // The file alone may lack committed transactions while the database is in use.
  const database = new DatabaseSync(file, { readOnly: true });
  await backup(database, copy);
  database.close();
  const response = await request(name, "", { method: "PUT", body: await openAsBlob(copy) });
  const stored = (await response.json()) as { snapshot: string; isProtected: boolean; problem?: string };
  if (!stored.isProtected) throw new Error(`stored, but not protected: ${stored.problem}`);
  console.log(`stored as snapshot ${stored.snapshot}`);
}

async function download(name: string, file: string, copy: string, before?: string): Promise<void> {
  const response = await request(name, before ? `?before=${Date.parse(before)}` : "");
  await pipeline(response.body!, createWriteStream(copy));
  const hash = createHash("sha256");
  for await (const part of createReadStream(copy)) hash.update(part);
  if (hash.digest("hex") !== response.headers.get("Quloud-SHA256")) throw new Error("the download is damaged");
  // Unlike a rename, this never replaces a database that may be in use.
  await link(copy, file);
}

const [action, name, file, before] = process.argv.slice(2);
if (!file || !["upload", "download"].includes(action)) throw new Error("usage: upload|download NAME FILE [BEFORE]");
const scratch = await mkdtemp(`${file}.`);
try {
  if (action === "upload") await upload(name, file, `${scratch}/copy`);
  else await download(name, file, `${scratch}/copy`, before);
} finally {
  await rm(scratch, { recursive: true });
}
