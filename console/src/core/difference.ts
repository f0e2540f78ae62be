// What differs between two versions of an object, and who made it so.
import type { Manager, Thing } from "./object";

/** Values as JSON; absent: the field is not there. */
export interface Change {
  path: string;
  before?: string;
  after?: string;
}

const bookkeeping =
  /^metadata\.(managedFields|resourceVersion|generation)$|last-applied-configuration$|\.last(Update|Transition|Heartbeat|Probe)Time$/;

/** A list's items go by their name or type where each has its own, so that moving them changes nothing. */
function parts(value: unknown): Map<string, unknown> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (!Array.isArray(value)) return new Map(Object.entries(value).map(([key, v]) => [`.${key}`, v]));
  const named = new Map(value.map((v, i) => [`[${v?.name ?? v?.type ?? i}]`, v]));
  return named.size === value.length ? named : new Map(value.map((v, i) => [`[${i}]`, v]));
}

export function difference(before: unknown, after: unknown, path = ""): Change[] {
  if (before === after || bookkeeping.test(path)) return [];
  const [old, now] = [parts(before), parts(after)];
  const opens = (old && now) || (before === undefined && now?.size) || (after === undefined && old?.size);
  if (!opens) return [{ path, before: JSON.stringify(before), after: JSON.stringify(after) }];
  const keys = new Set([...(old?.keys() ?? []), ...(now?.keys() ?? [])]);
  return [...keys].flatMap((key) => difference(old?.get(key), now?.get(key), (path + key).replace(/^\./, "")));
}

/** The fields that a manager has set, as paths that end at the first list. */
export function fieldsOf(fields: object = {}, above = ""): string[] {
  const named = Object.entries(fields).filter(([key]) => key.startsWith("f:"));
  if (named.length === 0) return above ? [above.slice(1)] : [];
  return named.flatMap(([key, below]) => fieldsOf(below, `${above}.${key.slice(2)}`));
}

/** The newest manager that owns a changed field; nothing where fields were only removed. */
export function authorOf(after: Thing, changes: Change[]): Manager | undefined {
  const owns = (m: Manager) =>
    fieldsOf(m.fieldsV1).some((field) => changes.some((c) => c.after !== undefined && c.path.startsWith(field)));
  return after.metadata.managedFields?.filter(owns).sort((a, b) => (b.time ?? "").localeCompare(a.time ?? ""))[0];
}
