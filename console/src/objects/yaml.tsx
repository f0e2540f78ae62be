// The object as text. Nothing is saved before the server has tried it and the user has seen the difference.
import { useState } from "preact/hooks";
import { stringify } from "yaml";
import { ask, Failure, request } from "../api/http";
import { pathOf } from "../api/kinds";
import { difference } from "../core/difference";
import type { Thing } from "../core/object";
import { useAction } from "../ui/hooks";
import { Button, Trouble } from "../ui/parts";
import { fieldManager } from "./actions";
import { Editor } from "./editor";
import type { Subject } from "./page";

interface Review {
  before: string;
  after: string;
  warnings: string | null;
}

export function Yaml({ kind, thing }: Subject) {
  const path = pathOf(kind, thing.metadata);
  const textOf = (of: Thing) =>
    stringify(
      { apiVersion: kind.apiVersion, kind: kind.name, ...of, metadata: { ...of.metadata, managedFields: undefined } },
      { version: "1.1", lineWidth: 0 },
    );
  const [draft, setDraft] = useState<{ base: Thing; text: string }>();
  const [review, setReview] = useState<Review>();
  const [saved, setSaved] = useState(false);
  const { busy, failure, run } = useAction();

  /** A status that moved on meanwhile is no conflict; any other change is one. */
  async function put(dryRun?: "All"): Promise<Review> {
    const now = await ask<Thing>(path);
    const { base, text } = draft ?? { base: now, text: textOf(now) };
    const harmless = kind.hasStatus ? /^(apiVersion|kind|status)\b/ : /^(apiVersion|kind)$/;
    const other = difference(base, now).find((change) => !harmless.test(change.path));
    if (other)
      throw new Failure(
        409,
        `somebody has changed ${other.path} since you began: copy your text, discard, and edit again`,
      );
    const line = (of: Thing) => `\n  resourceVersion: "${of.metadata.resourceVersion}"`;
    const body = text.replace(line(base), line(now));
    const answer = await request(path, {
      method: "PUT",
      type: "application/yaml",
      body,
      query: { dryRun, fieldManager, fieldValidation: "Strict" },
    });
    return { before: textOf(now), after: textOf(await answer.json()), warnings: answer.headers.get("Warning") };
  }
  async function finish(save: boolean) {
    if (save) await put();
    setSaved(save);
    setReview(undefined);
    setDraft(undefined);
  }

  const resting = saved ? "Saved." : "Type to change it. The server tries a change before it is saved.";
  const reviewed =
    review?.before === review?.after
      ? "The dry run changes nothing."
      : "The dry run passed. This is what would be stored.";
  return (
    <div class="panel fill">
      <div class="line">
        <p class="soft" role="status">
          {review ? reviewed : draft ? "Changed here, not saved." : resting}
        </p>
        <div class="line end">
          {draft && <Button onClick={() => run(() => finish(false))}>Discard</Button>}
          {review && <Button onClick={() => setReview(undefined)}>Edit</Button>}
          {review ? (
            <Button class="primary" disabled={busy} onClick={() => run(() => finish(true))}>
              Save
            </Button>
          ) : (
            <Button class="primary" disabled={!draft || busy} onClick={() => run(() => put("All").then(setReview))}>
              Review
            </Button>
          )}
        </div>
      </div>
      <Trouble failure={failure} />
      {review?.warnings && <p class="notice slow">{review.warnings.replaceAll("299 - ", "")}</p>}
      <Editor
        text={review?.after ?? draft?.text ?? textOf(thing)}
        original={review?.before}
        typed={(text) => setDraft({ base: draft?.base ?? thing, text })}
      />
    </div>
  );
}
