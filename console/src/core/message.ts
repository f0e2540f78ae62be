// Messages of the trace, and the roles of those who handle them.
export interface Asker {
  user: string;
  verb: string;
  path: string;
  agent: string;
  address: string;
}

/** Times are milliseconds since 1970, by the clock of `process`. */
export interface Message {
  id: string;
  causes: string[];
  process: string;
  sender: string;
  receiver: string;
  type: string;
  object: string;
  outcome: string;
  enqueued: number;
  started: number;
  ended: number;
  asked_by?: Asker;
  note?: string;
}

export interface Found {
  /** The oldest first. */
  events: Message[];
  more: boolean;
  /** Processes that did not answer, with the reason. */
  missing: string[];
}

/** An answer of /troupe/trace. Its ids have 64 bits, which JavaScript's numbers have not. */
export function readFound(text: string): Found {
  const found: Found = JSON.parse(
    text
      .replace(/([{,]"id":)(\d+)/g, '$1"$2"')
      .replace(/[{,]"causes":\[[\d,]+\]/g, (list) => list.replace(/\d+/g, '"$&"')),
  );
  for (const m of found.events) {
    m.enqueued /= 1e6;
    m.started = Math.max(m.enqueued, m.started / 1e6);
    m.ended = Math.max(m.started, m.ended / 1e6);
  }
  return found;
}

export const nanoseconds = (ms: number): string => `${Math.round(ms * 1000)}000`;

export const roles = {
  person: "Person",
  api: "API",
  store: "Store",
  controllers: "Controllers",
  scheduler: "Scheduler",
  nodes: "Nodes",
};
export type Role = keyof typeof roles;
export const roleNames = Object.keys(roles) as Role[];

export function roleOf(actor: string): Role {
  if (/^(kubelet|network|containerd|api$)/.test(actor)) return "nodes";
  if (/^(replica|hub|raw|links|leadership|masters)/.test(actor)) return "store";
  if (/^(scheduler|leader\/binder$)/.test(actor)) return "scheduler";
  return /^(api|trace|debug)/.test(actor) ? "api" : "controllers";
}

/** Without the uid in the name of a pod's actor. */
export const shortActor = (actor: string): string =>
  actor.replace(/\.[\da-f-]{36}$/, "").replace("kubelet/work/pods/", "pods/");

/** "Pod/default/web" or "nodes//node-1"; the name is empty for a list or a creation. */
export function objectIn(text: string): { kind: string; namespace?: string; name?: string } {
  const [kind = "", ...rest] = text.split("/");
  return { kind, name: rest.pop(), namespace: rest.pop() };
}

/** A request from outside to change an object. It may have been refused, or a dry run. */
export interface Write extends Asker {
  id: string;
  time: number;
  wish: string;
  plural: string;
  namespace?: string;
  name?: string;
  tool: string;
}

const deeds: Record<string, string> = { POST: "create", PUT: "change", PATCH: "change", DELETE: "delete" };
const resourcePath = /^\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?(?:\/([^/]+))?/;

/** The newest first. */
export function writesIn(messages: Message[]): Write[] {
  return messages
    .flatMap(({ id, enqueued, asked_by: by, note }) => {
      const [, namespace, plural, name, part = ""] = resourcePath.exec(by?.path ?? "") ?? [];
      const wish = by && deeds[by.verb];
      if (
        !wish ||
        !plural ||
        note ||
        plural.endsWith("reviews") ||
        /^(exec|attach|portforward|proxy|token)$/.test(part)
      )
        return [];
      const tool = by.agent.replace(/^Mozilla.*/, "a browser").replace(/[./].*/, "") || "a client";
      return [
        {
          ...by,
          id,
          time: enqueued,

          wish: { scale: "scale", eviction: "evict" }[part] ?? wish,
          plural,
          namespace,
          name,
          tool,
        },
      ];
    })
    .reverse();
}
