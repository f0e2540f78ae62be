// The pod templates that a workload has had.
import type { Kind } from "../api/kinds";
import type { Template, Thing } from "../core/object";
import { owned } from "./family";
import type { Subject } from "./page";

export interface Revision {
  number: number;
  time: string;
  template: Template;
}
interface Keeper extends Thing {
  revision?: number;
  data?: { spec?: { template?: Template } };
}

export const rollsOut = (kind: Kind): boolean =>
  ["deployments.apps", "statefulsets.apps", "daemonsets.apps"].includes(kind.id);

function revisionOf({ metadata, spec, revision, data }: Keeper): Revision {
  const template: Template & { $patch?: string } = (data?.spec ?? spec)?.template ?? {};
  delete template.$patch;
  delete template.metadata?.labels?.["pod-template-hash"];
  return {
    number: revision ?? Number(metadata.annotations?.["deployment.kubernetes.io/revision"] ?? 0),
    time: metadata.creationTimestamp,
    template,
  };
}

/** The newest first. */
export async function revisionsOf(subject: Subject, signal: AbortSignal): Promise<Revision[]> {
  const keepers = await owned(
    subject,
    subject.kind.plural === "deployments" ? "replicasets" : "controllerrevisions",
    signal,
  );
  return keepers.map(({ thing }) => revisionOf(thing)).sort((a, b) => b.number - a.number);
}
