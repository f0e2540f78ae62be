import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { indentService, syntaxHighlighting } from "@codemirror/language";
import { unifiedMergeView } from "@codemirror/merge";
import { searchKeymap } from "@codemirror/search";
import { EditorState, Transaction } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { useLayoutEffect, useRef } from "preact/hooks";
import { nonce } from "../ui/theme";

/** YAML to edit; with `original`, the difference from that to look at. */
export function Editor({ text, original, typed }: { text: string; original?: string; typed: (text: string) => void }) {
  const box = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>();
  const listener = useRef(typed);
  listener.current = typed;

  useLayoutEffect(() => {
    const extensions = [
      yaml(),
      indentService.of((context, at) => {
        const { text } = context.lineAt(at, -1);
        return text.search(/[^ -]|$/) + (text.endsWith(":") ? 2 : 0);
      }),
      syntaxHighlighting(classHighlighter),
      lineNumbers(),
      history(),
      keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]),
      EditorView.lineWrapping,
      EditorView.cspNonce.of(nonce),
      EditorView.contentAttributes.of({ "aria-label": original ? "Difference" : "YAML", tabindex: "0" }),
      EditorView.updateListener.of(({ transactions, state }) => {
        if (transactions.some((t) => t.docChanged && !t.annotation(Transaction.remote)))
          listener.current(state.doc.toString());
      }),
      original
        ? [
            EditorState.readOnly.of(true),
            unifiedMergeView({ original, mergeControls: false, collapseUnchanged: { margin: 4 } }),
          ]
        : [],
    ];
    view.current = new EditorView({ doc: text, extensions, parent: box.current ?? undefined });
    return () => view.current?.destroy();
  }, [original]);

  useLayoutEffect(() => {
    const state = view.current?.state;
    if (!state || state.doc.toString() === text) return;
    view.current?.dispatch({
      changes: { from: 0, to: state.doc.length, insert: text },
      selection: { anchor: Math.min(state.selection.main.head, text.length) },
      annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)],
    });
  }, [text]);
  return <div class="editor" ref={box} />;
}
