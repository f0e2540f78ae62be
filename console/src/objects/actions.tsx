// Scale, restart, roll back, delete: each asks first.
import { useState } from "preact/hooks";
import { ask, Failure } from "../api/http";
import { pathOf } from "../api/kinds";
import { difference } from "../core/difference";
import { dated } from "../core/format";
import { fullName } from "../core/object";
import { useLoad } from "../ui/hooks";
import { Await, Button, Confirm } from "../ui/parts";
import { Changes } from "./history";
import type { Subject } from "./page";
import { revisionsOf, rollsOut } from "./revisions";

export const fieldManager = "troupe-console";

interface Props extends Subject {
  path: string;
  dialog: { title: string; verb: string; close: () => void };
}

const patch = (path: string, body: object) =>
  ask(path, {
    method: "PATCH",
    query: { fieldManager },
    body,
    type: `application/${Array.isArray(body) ? "json" : "merge"}-patch+json`,
  });

function Scale({ thing, path, dialog }: Props) {
  return (
    <Confirm
      {...dialog}
      act={(fields) => patch(`${path}/scale`, { spec: { replicas: Number(fields.get("replicas")) } })}
    >
      <label>
        Replicas
        <input name="replicas" type="number" min={0} required defaultValue={thing.spec?.replicas?.toString()} />
      </label>
    </Confirm>
  );
}

function Restart({ path, dialog }: Props) {
  const act = () => {
    const annotations = { "kubectl.kubernetes.io/restartedAt": new Date().toISOString() };
    return patch(path, { spec: { template: { metadata: { annotations } } } });
  };
  return (
    <Confirm {...dialog} act={act}>
      <p>Its pods are replaced as its update strategy says.</p>
    </Confirm>
  );
}

function RollBack({ kind, thing, path, dialog }: Props) {
  const older = useLoad(path, async (signal) => (await revisionsOf({ kind, thing }, signal)).slice(1));
  const [at, setAt] = useState(0);
  const chosen = older.value?.[at];
  const act = async () => {
    if (!chosen) throw new Failure(400, "there is no revision to go back to");
    await patch(path, [{ op: "replace", path: "/spec/template", value: chosen.template }]);
  };
  return (
    <Confirm {...dialog} act={act}>
      <Await on={older}>
        {(all) =>
          chosen ? (
            <>
              <label>
                To revision
                <select value={at} onChange={(e) => setAt(e.currentTarget.selectedIndex)}>
                  {all.map((r, i) => (
                    <option key={r.number} value={i}>
                      {r.number}, of {dated(r.time, Date.now())}
                    </option>
                  ))}
                </select>
              </label>
              <Changes of={difference(thing.spec?.template, chosen.template)} />
            </>
          ) : (
            <p>It has no earlier revision.</p>
          )
        }
      </Await>
    </Confirm>
  );
}

function Delete({ thing, path, dialog }: Props) {
  const [uid] = useState(thing.metadata.uid); // not a successor of the same name
  const body = { apiVersion: "v1", kind: "DeleteOptions", propagationPolicy: "Background", preconditions: { uid } };
  return (
    <Confirm {...dialog} danger act={() => ask(path, { method: "DELETE", body })}>
      <p>What it owns or holds goes with it. This cannot be undone.</p>
    </Confirm>
  );
}

export function Actions({ kind, thing }: Subject) {
  const [verb, setVerb] = useState("");
  const offered = [
    { label: "Scale", Ask: Scale, fits: kind.scales },
    { label: "Restart", Ask: Restart, fits: rollsOut(kind) },
    { label: "Roll back", Ask: RollBack, fits: rollsOut(kind) },
    { label: "Delete", Ask: Delete, fits: kind.verbs.includes("delete") },
  ].filter((action) => action.fits);
  const Ask = offered.find((action) => action.label === verb)?.Ask;
  const dialog = { verb, title: `${verb} ${kind.name} ${fullName(thing.metadata)}`, close: () => setVerb("") };
  return (
    <>
      {offered.map(({ label }) => (
        <Button key={label} onClick={() => setVerb(label)}>
          {label}
        </Button>
      ))}
      {Ask && <Ask kind={kind} thing={thing} path={pathOf(kind, thing.metadata)} dialog={dialog} />}
    </>
  );
}
