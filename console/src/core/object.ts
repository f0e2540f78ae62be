// The fields of Kubernetes' objects that the console reads, and what they say at a glance.
import { quantity } from "./format";

export interface Owner {
  apiVersion: string;
  kind: string;
  name: string;
  uid: string;
  controller?: boolean;
}
export interface Manager {
  manager: string;
  time?: string;
  subresource?: string;
  fieldsV1?: object;
}
export interface Metadata {
  name: string;
  namespace?: string;
  uid: string;
  resourceVersion: string;
  creationTimestamp: string;
  deletionTimestamp?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  ownerReferences?: Owner[];
  managedFields?: Manager[];
}
export interface Container {
  name: string;
  image?: string;
  restartPolicy?: string;
  resources?: { requests?: Record<string, string> };
}
export interface Template {
  metadata?: { labels?: Record<string, string> };
}

/** An object of any kind. */
export interface Thing {
  metadata: Metadata;
  spec?: {
    replicas?: number;
    nodeName?: string;
    unschedulable?: boolean;
    containers?: Container[];
    initContainers?: Container[];
    ephemeralContainers?: Container[];
    overhead?: Record<string, string>;
    resources?: Container["resources"];
    template?: Template;
    selector?: { matchLabels?: Record<string, string> };
  };
  status?: {
    phase?: string;
    readyReplicas?: number;
    numberReady?: number;
    desiredNumberScheduled?: number;
    allocatable?: Record<string, string>;
    conditions?: { type: string; status: string }[];
    containerStatuses?: { state?: { waiting?: { reason?: string } } }[];
  };
}

export type Tone = "good" | "slow" | "broken" | "plain";
export interface Health {
  word: string;
  tone: Tone;
}

export const fullName = ({ namespace, name }: { namespace?: string; name: string }): string =>
  namespace ? `${namespace}/${name}` : name;
const holds = (thing: Thing, type: string) =>
  thing.status?.conditions?.some((c) => c.type === type && c.status === "True");
const readyOf = (ready = 0, wanted = 0): Health => ({
  word: `${ready} of ${wanted} ready`,
  tone: wanted === 0 ? "plain" : ready >= wanted ? "good" : ready ? "slow" : "broken",
});

/** Of a word in a Status column. */
export function toneOf(word: string): Tone {
  if (/Err|BackOff|Fail|NotReady|Lost|Evicted|OOM|Unknown|Invalid/.test(word)) return "broken";
  if (/Pending|Creating|Init|Terminating|Disabled|Gated|Pressure|Unready/.test(word)) return "slow";
  return /^(Running|Ready|Active|Bound|Available)$/.test(word) ? "good" : "plain";
}
const called = (word: string): Health => ({ word, tone: toneOf(word) });

/** `kind` is PLURAL[.GROUP]. Nothing for kinds whose status is not known here. */
export function healthOf(kind: string, thing: Thing): Health | undefined {
  const { spec, status } = thing;
  if (thing.metadata.deletionTimestamp) return called("Terminating");
  switch (kind) {
    case "pods": {
      const waits = status?.containerStatuses?.find((c) => c.state?.waiting)?.state?.waiting?.reason;
      return called(
        waits ?? (status?.phase === "Running" && !holds(thing, "Ready") ? "Unready" : (status?.phase ?? "Pending")),
      );
    }
    case "nodes": {
      if (!holds(thing, "Ready")) return called("NotReady");
      const pressure = ["MemoryPressure", "DiskPressure", "PIDPressure"].find((type) => holds(thing, type));
      return called(pressure ?? (spec?.unschedulable ? "SchedulingDisabled" : "Ready"));
    }
    case "deployments.apps":
    case "replicasets.apps":
    case "statefulsets.apps":
    case "replicationcontrollers":
      return readyOf(status?.readyReplicas, spec?.replicas);
    case "daemonsets.apps":
      return readyOf(status?.numberReady, status?.desiredNumberScheduled);
    case "jobs.batch":
      return called(["Failed", "Complete", "Suspended"].find((type) => holds(thing, type)) ?? "Running");
    default:
      return typeof status?.phase === "string" ? called(status.phase) : undefined;
  }
}

/** What a pod holds of its node, in cores or bytes: init containers run one by one, beside earlier sidecars. */
export function requested({ spec }: Thing, resource: string): number {
  const of = (c: Container) => quantity(c.resources?.requests?.[resource]);
  let running = 0;
  let peak = 0;
  for (const c of spec?.initContainers ?? []) {
    peak = Math.max(peak, running + of(c));
    if (c.restartPolicy === "Always") running += of(c);
  }
  for (const c of spec?.containers ?? []) running += of(c);
  return (
    (quantity(spec?.resources?.requests?.[resource]) || Math.max(peak, running)) + quantity(spec?.overhead?.[resource])
  );
}
