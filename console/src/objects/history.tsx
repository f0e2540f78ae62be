// Who changed what: the versions that the store still has, the requests in the trace, a workload's revisions.
import { useState } from "preact/hooks";
import { ask, Failure } from "../api/http";
import { pathOf } from "../api/kinds";
import { originsOf, storyOfObject } from "../api/trace";
import { authorOf, type Change, difference, fieldsOf } from "../core/difference";
import { dated } from "../core/format";
import { fullName, type Thing } from "../core/object";
import { Writes } from "../messages/writes";
import { useLoad } from "../ui/hooks";
import { Await, Empty, Panel, Toggle } from "../ui/parts";
import { adjust, useRoute } from "../ui/route";
import type { Subject } from "./page";
import { revisionsOf, rollsOut } from "./revisions";

const mostVersions = 100;
const When = ({ time }: { time?: string }) => <time class="soft">{time && dated(time, Date.now())}</time>;

/** `secret`: values are not shown. */
export function Changes({ of, secret }: { of: Change[]; secret?: boolean }) {
  const shown = (value: string) => (secret ? "•••" : value.length > 300 ? `${value.slice(0, 300)}…` : value);
  return (
    <div class="changes">
      {of.map(({ path, before, after }) => (
        <code key={path}>
          {path} {before && <del>{shown(before)}</del>} {after && <ins>{shown(after)}</ins>}
        </code>
      ))}
    </div>
  );
}

type Earlier = Thing | "nothing" | "compacted";

/** The object as a list saw it one revision before. */
async function versionBefore({ kind, thing: { metadata } }: Subject, signal: AbortSignal): Promise<Earlier> {
  const query = {
    fieldSelector: `metadata.name=${metadata.name}`,
    resourceVersion: String(BigInt(metadata.resourceVersion) - 1n),
    resourceVersionMatch: "Exact",
  };
  const list = await ask<{ items: Thing[] }>(pathOf(kind, { namespace: metadata.namespace }), { query, signal }).catch(
    Failure.of,
  );
  if (!(list instanceof Failure)) return list.items.find((old) => old.metadata.uid === metadata.uid) ?? "nothing";
  if (list.code === 410) return "compacted";
  throw list;
}

function Versions({ kind, thing }: Subject) {
  const status = !!useRoute().query.status;
  const [known] = useState(() => new Map<string, Earlier>());
  const load = async (signal: AbortSignal) => {
    const steps = [];
    for (let after = thing; steps.length < mostVersions && after.metadata.resourceVersion > "1"; ) {
      const before: Earlier =
        known.get(after.metadata.resourceVersion) ?? (await versionBefore({ kind, thing: after }, signal));
      known.set(after.metadata.resourceVersion, before);
      if (typeof before === "string") return { steps, first: before === "nothing" ? after : undefined };
      steps.push({ after, changes: difference(before, after).filter((c) => !/^(kind|apiVersion)$/.test(c.path)) });
      after = before;
    }
    return { steps };
  };
  const row = ({ after, changes }: { after: Thing; changes: Change[] }) => {
    const shown = changes.filter((c) => status || !c.path.startsWith("status"));
    const author = authorOf(after, changes);
    return (
      shown.length > 0 && (
        <li key={after.metadata.resourceVersion}>
          <When time={author?.time} />
          <span>{author?.manager ?? "not recorded"}</span>
          <Changes of={shown} secret={kind.id === "secrets"} />
        </li>
      )
    );
  };
  return (
    <Panel
      title="What changed"
      tools={
        <Toggle on={status} set={(on) => adjust({ status: on })}>
          With status
        </Toggle>
      }
    >
      <Await on={useLoad(0, load, 0, thing.metadata.resourceVersion)}>
        {({ steps, first }) => (
          <>
            <ul class="timed">
              {steps.map(row)}
              {first && (
                <li>
                  <When time={first.metadata.creationTimestamp} />
                  <span>{first.metadata.managedFields?.[0]?.manager}</span>
                  <span>created it</span>
                </li>
              )}
            </ul>
            {!first && (
              <p class="soft">Earlier versions are out of reach: the store keeps them for its compactionInterval.</p>
            )}
          </>
        )}
      </Await>
    </Panel>
  );
}

function Revisions(subject: Subject) {
  return (
    <Panel title="Revisions">
      <Await on={useLoad(0, (signal) => revisionsOf(subject, signal), 10_000)}>
        {(all) => (
          <ul class="timed">
            {all.map(({ number, time, template }, i) => (
              <li key={number}>
                <When time={time} />
                <span>revision {number}</span>
                {all[i + 1] ? (
                  <Changes of={difference(all[i + 1]?.template, template)} />
                ) : (
                  <span>the oldest that is kept</span>
                )}
              </li>
            ))}
          </ul>
        )}
      </Await>
    </Panel>
  );
}

export function History({ kind, thing }: Subject) {
  const object = `${kind.plural}/${fullName(thing.metadata)}`;
  const requests = useLoad(
    object,
    async (signal) => originsOf(await storyOfObject(object, signal)).slice(0, 20),
    30_000,
  );
  const managers = thing.metadata.managedFields;
  return (
    <>
      <Versions kind={kind} thing={thing} />
      <Panel title="Who asked">
        <Await on={requests}>{(all) => <Writes of={all} />}</Await>
      </Panel>
      {rollsOut(kind) && <Revisions kind={kind} thing={thing} />}
      <Panel title="Who set which field last">
        {managers ? (
          <ul class="timed">
            {managers.map((m) => (
              <li>
                <When time={m.time} />
                <span>{m.manager}</span>
                <code class="soft">{fieldsOf(m.fieldsV1).join(", ")}</code>
              </li>
            ))}
          </ul>
        ) : (
          <Empty>The object does not say.</Empty>
        )}
      </Panel>
    </>
  );
}
