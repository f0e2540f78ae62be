// Lists that stay current: list, watch from there, go on after a break, list again when that is too late.
import type { Thing } from "../core/object";
import { ask, Failure, lines, pause, pauseAfter, type Query, request, socket, withQuery } from "./http";

export interface Column {
  name: string;
  type: string;
  priority: number;
  description?: string;
}
export interface Row extends Thing {
  cells: unknown[];
}
export interface Listed<T> {
  items: T[];
  columns: Column[];
}
export interface Wanted {
  path: string;
  query?: Query;
  /** Rows with the server's columns instead of whole objects. */
  table?: boolean;
  /** For kinds that cannot be watched. */
  poll?: boolean;
}

/** A list, a table, one object or a Status. */
interface Told {
  metadata: { resourceVersion: string; continue?: string };
  items?: Thing[];
  rows?: { cells: unknown[]; object: Thing }[];
  columnDefinitions?: Column[];
  code?: number;
  message?: string;
}

const asTable = "application/json;as=Table;g=meta.k8s.io;v=v1,application/json";
const watchSeconds = 60; // also how long a master that vanished without a word stays unnoticed
const keyOf = ({ metadata }: Thing) => `${metadata.namespace}/${metadata.name}`;
const rowsOf = (told: Told) => told.rows?.map((row): Row => ({ ...row.object, cells: row.cells }));

/** A browser opens six HTTP connections to a host; WebSockets do not count, but cannot ask for a table. */
async function watch(
  { path, query, table }: Wanted,
  resourceVersion: string,
  stop: AbortSignal,
  take: (event: string) => void,
): Promise<void> {
  const target = withQuery(path, {
    ...query,
    watch: true,
    resourceVersion,
    allowWatchBookmarks: true,
    timeoutSeconds: watchSeconds,
  });
  const signal = AbortSignal.any([stop, AbortSignal.timeout((watchSeconds + 5) * 1000)]);
  if (table) {
    for await (const some of lines(await request(target, { accept: asTable, signal })))
      some.filter(Boolean).forEach(take);
    return;
  }
  await new Promise<void>((done, failed) => {
    const opened = socket(target, "json");
    signal.addEventListener("abort", () => {
      opened.close();
      done();
    });
    opened.onmessage = ({ data }) => take(data);
    opened.onclose = () => failed(new Failure(410, "the watch was not opened")); // the next list says why
    opened.onopen = () => {
      opened.onclose = () => done();
    };
  });
}

/** Runs until `signal`. Changes are told together, the less often the longer the list is. */
export async function follow<T extends Thing>(
  wanted: Wanted,
  signal: AbortSignal,
  tell: (now: Listed<T> | Failure) => void,
): Promise<void> {
  let known = new Map<string, Thing>();
  let columns: Column[] = [];
  let version = "";
  let due = false;
  const publish = () => {
    due = false;
    tell({ items: [...known.values()] as T[], columns });
  };

  async function list() {
    const fresh = new Map<string, Thing>();
    let page: Told | undefined;
    do {
      const query: Query = { ...wanted.query, limit: 2000, continue: page?.metadata.continue };
      page = await ask<Told>(wanted.path, { query, signal, accept: wanted.table ? asTable : undefined });
      columns = page.columnDefinitions ?? columns;
      for (const thing of rowsOf(page) ?? page.items ?? []) fresh.set(keyOf(thing), thing);
    } while (page.metadata.continue);
    known = fresh;
    version = page.metadata.resourceVersion;
    publish();
  }

  function take(line: string) {
    const { type, object }: { type: string; object: Told & Thing } = JSON.parse(line);
    version = type === "ERROR" ? "" : object.metadata.resourceVersion;
    if (type === "ERROR" || type === "BOOKMARK") return;
    for (const thing of rowsOf(object) ?? [object])
      if (type === "DELETED") known.delete(keyOf(thing));
      else known.set(keyOf(thing), thing);
    if (!due) setTimeout(publish, 100 + known.size / 20);
    due = true;
  }

  while (!signal.aborted)
    try {
      if (!version || wanted.poll) await list();
      if (!wanted.poll && !signal.aborted) await watch(wanted, version, signal, take);
      await pause(wanted.poll ? 10_000 : 300);
    } catch (error) {
      const failure = Failure.of(error);
      version = "";
      if (failure.code !== 410) tell(failure);
      await pauseAfter(failure);
    }
}
