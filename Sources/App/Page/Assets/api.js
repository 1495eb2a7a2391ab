// Talks to the node. The key is kept per origin and path: a cookie would go to every server on this host.

const STORED = `quloud.key${location.pathname === "/" ? "" : location.pathname}`;

export class ApiError extends Error {
  /**
   * @param {Problem & { code?: string }} problem
   * @param {number} status 0 if there was no answer
   */
  constructor({ message, hint, code }, status) {
    super(message);
    this.hint = hint;
    this.code = code;
    this.status = status;
  }

  /** The node is starting or reloading, and has not begun the request. */
  get isStarting() {
    return this.status === 409 && this.message === "the node is starting";
  }

  /** A reverse proxy answers for a node that does not. */
  get isSilence() {
    return this.status === 0 || this.status === 502 || (this.status === 503 && this.message === "interrupted");
  }
}

/** @type {(error: unknown) => Problem} */
export function problemOf(error) {
  return error instanceof ApiError ? error : { message: error instanceof Error ? error.message : String(error), hint: "" };
}

/** @type {(key: string | null) => void} */
export function keepKey(key) {
  if (key) localStorage.setItem(STORED, key);
  else localStorage.removeItem(STORED);
}

/** @type {(milliseconds: number) => Promise<void>} */
export function pause(milliseconds) {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

/**
 * One attempt: a POST if there is a body.
 * @type {<Result>(route: string, body?: object, signal?: AbortSignal) => Promise<Result>}
 */
export async function request(route, body, signal) {
  const key = localStorage.getItem(STORED);
  // Not in Authorization, where it would replace the browser's login at a reverse proxy.
  const headers = { ...(key && { "Quloud-Key": key }), ...(body && { "Content-Type": "application/json" }) };
  let answer, content;
  try {
    answer = await fetch(`api/v1/${route}`, { method: body ? "POST" : "GET", headers, body: body && JSON.stringify(body), signal });
    content = answer.ok ? await answer.json() : await answer.json().catch(() => ({}));
  } catch {
    signal?.throwIfAborted();
    throw new ApiError({ message: "the node is not responding", hint: "check that it is running" }, 0);
  }
  if (answer.ok) return content;
  // Behind a proxy with a password, the node sends its 401 as a 403.
  const status = Number(answer.headers.get("Quloud-Status") ?? answer.status);
  // The event asks for "access", which only a proxy refuses.
  if (status === 401 && route !== "session" && route !== "access") dispatchEvent(new Event("signedout"));
  throw new ApiError(content.error ?? { message: `HTTP status ${status}`, hint: "" }, status);
}

/**
 * Waits out a reload. An action is only sent again if the node says that it has not begun it.
 * @type {<Result>(route: string, body?: object, signal?: AbortSignal) => Promise<Result>}
 */
async function patiently(route, body, signal) {
  for (let attempt = 0; ; attempt++) {
    try {
      return await request(route, body, signal);
    } catch (error) {
      const mayRepeat = error instanceof ApiError && (error.isStarting || (!body && error.isSilence));
      if (!mayRepeat || attempt >= 120) throw error;
      await pause(250);
    }
  }
}

/** @type {<Result>(route: string, query?: Record<string, string>) => Promise<Result>} */
export function get(route, query) {
  return patiently(query ? `${route}?${new URLSearchParams(query)}` : route);
}

/** @type {<Result>(route: string, body?: object, signal?: AbortSignal) => Promise<Result>} */
export function post(route, body = {}, signal = undefined) {
  return patiently(route, body, signal);
}
