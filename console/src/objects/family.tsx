// The owner tree: up to the topmost owner, and down from there.
import { ask, Failure } from "../api/http";
import { kindCalled, kindOf, pageOf, pathOf } from "../api/kinds";
import { healthOf, type Thing } from "../core/object";
import { useLoad } from "../ui/hooks";
import { Await, HealthPill, Panel } from "../ui/parts";
import type { Subject } from "./page";

const deepest = 6; // owners may form a ring
const widest = 12;

/** The API cannot be asked whom an object owns: these kinds are looked through. */
const ownedBy: Record<string, string[]> = {
  "deployments.apps": ["replicasets"],
  "replicasets.apps": ["pods"],
  "statefulsets.apps": ["pods", "persistentvolumeclaims"],
  "daemonsets.apps": ["pods"],
  "cronjobs.batch": ["jobs"],
  "jobs.batch": ["pods"],
  replicationcontrollers: ["pods"],
  services: ["endpointslices"],
};
const ownedByCustom = [
  "deployments",
  "statefulsets",
  "daemonsets",
  "jobs",
  "services",
  "configmaps",
  "persistentvolumeclaims",
  "pods",
];

interface Branch extends Subject {
  below: Branch[];
  more: number;
}

/** What the user may not read is no part of the tree. */
function unreadable(error: unknown): undefined {
  if (Failure.of(error).passes) throw error;
}

/** The objects of one kind that name `owner` as theirs. */
export async function owned(owner: Subject, id: string, signal: AbortSignal): Promise<Subject[]> {
  const kind = kindCalled(id);
  if (!kind) return [];
  const { metadata, spec } = owner.thing;
  const labels = ["apps", "batch"].includes(owner.kind.group) ? spec?.selector?.matchLabels : undefined;
  const labelSelector = Object.entries(labels ?? {})
    .map((label) => label.join("="))
    .join(",");
  const { items } = await ask<{ items: Thing[] }>(pathOf(kind, { namespace: metadata.namespace }), {
    query: { labelSelector },
    signal,
  });
  return items
    .filter((thing) => thing.metadata.ownerReferences?.some((o) => o.uid === metadata.uid))
    .map((thing) => ({ kind, thing }));
}

/** The object and its owners, the topmost first. */
async function lineOf(subject: Subject, signal: AbortSignal, depth = 0): Promise<[Subject, ...Subject[]]> {
  const { ownerReferences, namespace } = subject.thing.metadata;
  const owner = ownerReferences?.find((o) => o.controller) ?? ownerReferences?.[0];
  const kind = owner && kindOf(owner);
  if (!kind || depth === deepest) return [subject];
  const thing = await ask<Thing>(pathOf(kind, { namespace, name: owner.name }), { signal }).catch(unreadable);
  return thing?.metadata.uid === owner.uid
    ? [...(await lineOf({ kind, thing }, signal, depth + 1)), subject]
    : [subject];
}

async function branchOf([top, ...line]: [Subject, ...Subject[]], signal: AbortSignal, depth = 0): Promise<Branch> {
  const custom = top.kind.group.includes(".") && !top.kind.group.endsWith(".k8s.io");
  const ids = depth > deepest ? [] : (ownedBy[top.kind.id] ?? (custom ? ownedByCustom : []));
  const lists = await Promise.all(ids.map((id) => owned(top, id, signal).catch(unreadable)));
  const others = lists
    .flatMap((list) => list ?? [])
    .filter((s) => s.thing.metadata.uid !== line[0]?.thing.metadata.uid);
  const all = [...line.slice(0, 1), ...others];
  const below = all
    .slice(0, widest)
    .map((one) => branchOf([one, ...(one === line[0] ? line.slice(1) : [])], signal, depth + 1));
  return { ...top, below: await Promise.all(below), more: all.length - below.length };
}

function Twig({ of: { kind, thing, below, more }, own }: { of: Branch; own: string }) {
  const { metadata } = thing;
  return (
    <li>
      <div class="line">
        <span class="soft">{kind.name}</span>
        {metadata.uid === own ? <b>{metadata.name}</b> : <a href={pageOf(kind.id, metadata)}>{metadata.name}</a>}
        <HealthPill of={healthOf(kind.id, thing)} />
      </div>
      {below.length > 0 && (
        <ul>
          {below.map((b) => (
            <Twig key={b.thing.metadata.uid} of={b} own={own} />
          ))}
          {more > 0 && <li class="soft">and {more} more</li>}
        </ul>
      )}
    </li>
  );
}

export function Family(subject: Subject) {
  const { uid } = subject.thing.metadata;
  const tree = useLoad(
    uid,
    async (signal) => branchOf(await lineOf(subject, signal), signal),
    5000,
    healthOf(subject.kind.id, subject.thing)?.word,
  );
  return (
    <Panel title="Belongs together">
      <Await on={tree}>
        {(top) => (
          <ul class="tree">
            <Twig of={top} own={uid} />
          </ul>
        )}
      </Await>
    </Panel>
  );
}
