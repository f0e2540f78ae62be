// Requests to the master that served the page, with the user's token.
import { Cell } from "../core/cell";

export const tokenKey = "troupe-token";
export const token = new Cell(sessionStorage.getItem(tokenKey) ?? localStorage.getItem(tokenKey) ?? "");
/** Whether the last request reached a master. */
export const connected = new Cell(true);

/** `code` is HTTP's; 0: no answer came. */
export class Failure extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }

  /** Asking again soon may help. */
  get passes(): boolean {
    return this.code === 0 || this.code === 429 || this.code >= 500;
  }

  static of(error: unknown): Failure {
    return error instanceof Failure ? error : new Failure(0, error instanceof Error ? error.message : String(error));
  }
}

export type Query = Record<string, string | number | boolean | undefined>;
export interface Options {
  method?: string;
  query?: Query;
  /** Text goes as it is, all else as JSON. */
  body?: unknown;
  type?: string;
  accept?: string;
  signal?: AbortSignal;
}

/** Leaves out what is absent, false or empty. */
export function withQuery(path: string, query: Query = {}): string {
  const given = Object.entries(query).filter(([, value]) => value || value === 0);
  const encoded = (value: unknown) => encodeURIComponent(String(value)).replace(/%2F/g, "/").replace(/%3A/g, ":");
  return given.length ? `${path}?${given.map(([name, value]) => `${name}=${encoded(value)}`).join("&")}` : path;
}

const headDeadlineMs = 30_000; // a master without power closes no connection

/** Throws a Failure, with the server's message, for every answer but a good one. */
export async function request(path: string, options: Options = {}): Promise<Response> {
  const { method, body, signal } = options;
  const headers = new Headers({ Accept: options.accept ?? "application/json" });
  if (token.value) headers.set("Authorization", `Bearer ${token.value}`);
  if (body !== undefined) headers.set("Content-Type", options.type ?? "application/json");
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), headDeadlineMs);
  const answer = await fetch(withQuery(path, options.query), {
    method,
    headers,
    cache: "no-store",
    body: typeof body === "string" ? body : JSON.stringify(body),
    signal: signal ? AbortSignal.any([signal, late.signal]) : late.signal,
  }).catch(() => undefined);
  clearTimeout(timer);
  if (!signal?.aborted) connected.set(answer !== undefined);
  if (!answer) throw new Failure(0, "no master answers");
  if (answer.ok) return answer;
  const status = await answer.json().catch(() => ({}));
  throw new Failure(answer.status, status.message ?? `HTTP code ${answer.status}`);
}

export const ask = async <T>(path: string, options?: Options): Promise<T> => (await request(path, options)).json();

const longestLine = 8 << 20; // characters; longer ones come in parts

/** The lines of an answer that goes on, as many at a time as have come. */
export async function* lines(answer: Response): AsyncGenerator<string[]> {
  const reader = answer.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let piece = await reader?.read(); piece && !piece.done; piece = await reader?.read()) {
    const whole = (rest + piece.value).split("\n");
    rest = rest.length > longestLine ? "" : (whole.pop() ?? "");
    yield whole;
  }
  if (rest) yield [rest];
}

/** A browser's WebSocket has no fields: the token goes among its protocols. */
export function socket(target: string, protocol: string): WebSocket {
  const shown = btoa(token.value).replace(/=/g, "").replace(/\+/g, "-").replace(/\//g, "_");
  const protocols = shown ? [protocol, `base64url.bearer.authorization.k8s.io.${shown}`] : [protocol];
  const opened = new WebSocket(`wss://${location.host}${target}`, protocols);
  opened.binaryType = "arraybuffer";
  return opened;
}

export const pause = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));
/** Before another attempt. Rights may be granted and objects made, so that nothing is given up. */
export const pauseAfter = (failure: Failure): Promise<void> =>
  pause((failure.passes ? 500 : 4000) * (1 + Math.random()));
