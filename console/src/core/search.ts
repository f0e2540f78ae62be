// The words of the search box as parameters of /troupe/trace.
import { nanoseconds } from "./message";

function spanIn(text: string): number {
  const [, digits, unit = ""] = /^>?(\d{1,9}(?:\.\d+)?)([a-zµ]+)$/.exec(text) ?? [];
  const ms =
    Number(digits) * ({ us: 0.001, µs: 0.001, ms: 1, s: 1000, m: 60e3, h: 3600e3, d: 86400e3 }[unit] ?? Number.NaN);
  if (!(ms < 1e12)) throw new SyntaxError(`"${text}" is no span of time: write 5ms, 2s, 10m or 1h`);
  return ms;
}

/** A bare word is an object if it has a slash, a type if it has a dot, else an actor. Throws a SyntaxError. */
export function readSearch(text: string, now: number): Record<string, string> {
  const out: Record<string, string> = {};
  for (const word of text.split(/\s+/).filter(Boolean)) {
    const bare = word.includes("/") ? "object" : word.includes(".") ? "type" : "actor";
    const [, key = bare, value = word] = /^(\w+):(.*)$/.exec(word) ?? [];
    if (!value) throw new SyntaxError(`"${word}" lacks its value`);
    if (key === "took") out.longer = nanoseconds(spanIn(value));
    else if (key === "since") out.since = nanoseconds(now - spanIn(value));
    else if (["object", "actor", "type", "user", "outcome"].includes(key)) out[key] = value;
    else throw new SyntaxError(`"${key}:" is not known: there are object, actor, type, user, outcome, took and since`);
  }
  return out;
}
