// What /troupe/actors tells, and its supervision trees as rows.
export interface Actor {
  path: string;
  state: "ok" | "slow" | "stuck" | "paused";
  why: string;
  waiting: number;
  messages: number;
  /** Messages a second. */
  rate: number;
  /** Its share of time at work, 0 to 1. */
  busy: number;
  mean_ms: number;
  wait_ms: number;
  restarts: number;
  last_death: string;
  rules: number;
  kill_only: boolean;
}
export interface Process {
  name: string;
  role: string;
  actors: Actor[];
  restarts: { path: string; time: string; reason: string }[];
}

/** The figures are those of the actor and all below it. */
export interface TreeRow {
  /** PROCESS/PATH. */
  name: string;
  label: string;
  depth: number;
  actor?: Actor;
  below: TreeRow[];
  size: number;
  busy: number;
  rate: number;
  waiting: number;
  restarts: number;
}

export function treeOf(process: Process): TreeRow {
  const empty = (name: string, label: string, depth: number): TreeRow => ({
    name,
    label,
    depth,
    below: [],
    size: 0,
    busy: 0,
    rate: 0,
    waiting: 0,
    restarts: 0,
  });
  const root = empty(process.name, process.name, 0);
  const rows = new Map<string, TreeRow>();
  for (const actor of [...process.actors].sort((a, b) => (a.path < b.path ? -1 : 1))) {
    let row = root;
    const line = [root];
    for (const label of actor.path.split("/").filter(Boolean)) {
      const name = `${row.name}/${label}`;
      const next = rows.get(name) ?? empty(name, label, row.depth + 1);
      if (!rows.has(name)) row.below.push(next);
      rows.set(name, next);
      line.push(next);
      row = next;
    }
    row.actor = actor;
    for (const above of line) {
      above.size++;
      for (const figure of ["busy", "rate", "waiting", "restarts"] as const) above[figure] += actor[figure];
    }
  }
  return root;
}

/** Rows that are `wanted`, with those above them, and the children of those that are `open`. */
export function shownRows(
  row: TreeRow,
  open: (row: TreeRow) => boolean,
  wanted: (row: TreeRow) => boolean,
  inOpen: boolean,
): TreeRow[] {
  const below = row.below.flatMap((child) => shownRows(child, open, wanted, inOpen && open(row)));
  return inOpen || wanted(row) || below.length > 0 ? [row, ...below] : [];
}
