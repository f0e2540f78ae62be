// The first page: what is wrong now, then masters, nodes and what is left of them.
import { useMemo } from "preact/hooks";
import { pageOf } from "../api/kinds";
import { askMembers, isSilent, type Member, roleWord } from "../api/members";
import { counted, number, span } from "../core/format";
import { fullName, healthOf, type Thing } from "../core/object";
import { Events } from "../objects/events";
import { Prose, useWhy } from "../objects/why";
import { useLoad, useWatch } from "../ui/hooks";
import { Await, Heading, HealthPill, Panel, Pill, Table } from "../ui/parts";
import { Nodes, Totals, useLoads } from "./capacity";

const explained = 6; // each costs the cluster a few lists

function useTroubles(kind: string, label: string, path: string) {
  const all = useWatch({ path });
  const isWrong = (thing: Thing) => ["slow", "broken"].includes(healthOf(kind, thing)?.tone ?? "");
  const wrong = useMemo(
    () => (all.value?.items ?? []).filter(isWrong).map((thing) => ({ kind, label, thing })),
    [all.value],
  );
  return { ...all, wrong };
}

function Problem({ kind, label, thing }: { kind: string; label: string; thing: Thing }) {
  const health = healthOf(kind, thing);
  const why = useWhy(kind, thing.metadata, health?.word);
  return (
    <li>
      <div class="line">
        <a href={pageOf(kind, thing.metadata)}>
          <b>
            {label} {fullName(thing.metadata)}
          </b>
        </a>
        <HealthPill of={health} />
      </div>
      <div>
        <Await on={why}>
          {({ says, change }) => (
            <>
              <p>
                <Prose text={says} />
              </p>
              {change[0] && (
                <p class="soft">
                  <Prose text={change[0]} />
                </p>
              )}
            </>
          )}
        </Await>
      </div>
    </li>
  );
}

function SilentMaster({ of, spare }: { of: Member; spare: number }) {
  return (
    <li>
      <div class="line">
        <a href="/console/actors">
          <b>Master {of.name}</b>
        </a>
        <Pill tone="broken">silent</Pill>
      </div>
      <div>
        <p>
          The leader has not heard it{" "}
          {of.last_contact_ms === null ? "since the election" : `for ${span(of.last_contact_ms)}`}.{" "}
          {spare < 1 && "If one more fails, nothing can be written."}
        </p>
        <p class="soft">
          Start it again, or take it out with <code>troupe member remove {of.name}</code>
        </p>
      </div>
    </li>
  );
}

export function Cluster() {
  const masters = useLoad("members", askMembers, 2000);
  const nodes = useTroubles("nodes", "Node", "/api/v1/nodes");
  const pods = useTroubles("pods", "Pod", "/api/v1/pods");
  const sources = [
    nodes,
    useTroubles("deployments.apps", "Deployment", "/apis/apps/v1/deployments"),
    useTroubles("statefulsets.apps", "StatefulSet", "/apis/apps/v1/statefulsets"),
    useTroubles("daemonsets.apps", "DaemonSet", "/apis/apps/v1/daemonsets"),
    useTroubles("jobs.batch", "Job", "/apis/batch/v1/jobs"),
    useTroubles("persistentvolumeclaims", "Claim", "/api/v1/persistentvolumeclaims"),
    pods,
  ];
  const loads = useLoads(nodes.value?.items, pods.value?.items);
  const wrong = sources.flatMap((source) => source.wrong);
  const members = masters.value?.members ?? [];
  const silent = members.filter(isSilent);
  const voters = members.filter((m) => m.role !== "learner");
  const spare = voters.filter((m) => !isSilent(m)).length - Math.floor(voters.length / 2) - 1;
  const count = wrong.length + silent.length;
  const seesAll = [masters, ...sources].every((source) => source.value && !source.failure);
  const sizes = [
    masters.value && counted(members.length, "master"),
    nodes.value && counted(nodes.value.items.length, "node"),
    pods.value && counted(pods.value.items.length, "pod"),
  ];
  return (
    <>
      <Heading
        title="Cluster"
        marks={
          count ? (
            <Pill tone="broken">{counted(count, "thing needs", "things need")} a look</Pill>
          ) : (
            seesAll && <Pill tone="good">all is well</Pill>
          )
        }
        says={
          sizes.filter(Boolean).join(", ") +
          (sources.some((s) => s.failure?.code === 403)
            ? " (your roles do not cover the whole cluster: choose a kind, then your namespace)"
            : "")
        }
      />
      {count > 0 && (
        <Panel title="What is wrong now" kind="edge-broken">
          <ul class="problems">
            {silent.map((m) => (
              <SilentMaster key={m.name} of={m} spare={spare} />
            ))}
            {wrong.slice(0, explained).map((one) => (
              <Problem key={one.thing.metadata.uid} {...one} />
            ))}
          </ul>
          {wrong.length > explained && (
            <p class="soft">
              And {number(wrong.length - explained)} more:{" "}
              <a href="/console/objects/pods?sort=Status">see pods by status</a>
            </p>
          )}
        </Panel>
      )}
      {nodes.value && pods.value && <Totals loads={loads} />}
      <div class="columns right-wider">
        <Panel title="Masters" tools={masters.value && <span class="soft">term {masters.value.term}</span>}>
          <Await on={masters}>
            {() => (
              <Table heads={["Name", "Role", "Address", "Log"]}>
                {members.map((m) => (
                  <tr key={m.name}>
                    <td>
                      <a href={`/console/actors?filter=${m.name}`}>{m.name}</a>
                    </td>
                    <td>
                      <Pill tone={isSilent(m) ? "broken" : m.role === "leader" ? "good" : "plain"}>{roleWord(m)}</Pill>
                    </td>
                    <td class="soft">{m.address?.replace(/:\d+$/, "")}</td>
                    <td>{m.index ? number(m.index) : "–"}</td>
                  </tr>
                ))}
              </Table>
            )}
          </Await>
        </Panel>
        <Panel title="Nodes" tools={<span class="soft">what their pods request</span>}>
          <Await on={nodes.value ? pods : nodes}>{() => <Nodes loads={loads} />}</Await>
        </Panel>
      </div>
      <Events title="Latest warnings" selector="type=Warning" named />
    </>
  );
}
