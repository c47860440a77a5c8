/** The editor of one file. Tab is not bound, so it leaves the editor as it leaves any field. */
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { lintGutter, setDiagnostics, type Diagnostic } from '@codemirror/lint';
import { Prec, type Text } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import type { Place, Remark } from '../../protocol/deploy.js';
import { isYaml } from './files.js';

export interface EditorProps {
  /** Give it as the `key` too: each file has its own editor. */
  path: string;
  text: string;
  /** Undefined while they would be of an older text. The marks then move with the text. */
  remarks: readonly Remark[] | undefined;
  /** Each new object puts the cursor there. */
  goal: Place | undefined;
  onText: (text: string) => void;
  onSubmit: () => void;
}

const COLOURS = HighlightStyle.define([
  { tag: tags.propertyName, color: 'var(--series-1)' },
  { tag: tags.string, color: 'var(--series-2)' },
  { tag: [tags.labelName, tags.typeName], color: 'var(--series-3)' },
  { tag: [tags.comment, tags.meta, tags.punctuation], color: 'var(--text-soft)' },
]);

export function Editor({ path, text, remarks, goal, ...handlers }: EditorProps) {
  const element = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const latest = useRef(handlers);
  latest.current = handlers;

  useLayoutEffect(() => {
    const submit = (): boolean => {
      latest.current.onSubmit();
      return true;
    };
    view.current = new EditorView({
      parent: element.current ?? document.body,
      doc: text,
      extensions: [
        lintGutter(),
        lineNumbers(),
        history(),
        Prec.high(keymap.of([{ key: 'Mod-Enter', run: submit }])),
        keymap.of([...defaultKeymap, ...historyKeymap]),
        isYaml(path) ? [yaml(), syntaxHighlighting(COLOURS), placeholder('Paste a Compose file here')] : [],
        EditorView.lineWrapping,
        EditorView.contentAttributes.of({ 'aria-label': `Text of ${path}`, tabindex: '0' }),
        // The view takes a dropped file as a file. The editor would insert its text.
        EditorView.domEventHandlers({ drop: ({ dataTransfer }) => dataTransfer?.types.includes('Files') }),
        EditorView.updateListener.of(({ transactions, state }) => {
          if (transactions.some((one) => one.docChanged && !one.isUserEvent(GIVEN)))
            latest.current.onText(state.doc.toString());
        }),
      ],
    });
    return () => view.current?.destroy();
  }, []);

  useLayoutEffect(() => {
    const { doc } = view.current?.state ?? {};
    if (doc && doc.toString() !== text)
      view.current?.dispatch({ changes: { from: 0, to: doc.length, insert: text }, userEvent: GIVEN });
  }, [text]);

  useEffect(() => {
    const { state } = view.current ?? {};
    if (!state || !remarks) return;
    const own = remarks.flatMap(({ place, ...rest }) => (place?.path === path ? markOf(state.doc, place, rest) : []));
    view.current?.dispatch(setDiagnostics(state, own));
  }, [remarks]);

  useEffect(() => {
    if (!view.current || goal?.path !== path) return;
    const anchor = offsetOf(view.current.state.doc, goal);
    view.current.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) });
    view.current.focus();
  }, [goal]);

  return <div class="deploy-editor" ref={element} />;
}

/** Marks a change that is not the user's, so that the file keeps its bytes. */
const GIVEN = 'given';

function offsetOf(doc: Text, { line, column }: Place): number {
  const { from, to } = doc.line(Math.min(line, doc.lines));
  return Math.min(from + column - 1, to);
}

/** A remark has only a beginning. The word there is underlined. */
function markOf(doc: Text, place: Place, { severity, text }: Remark): Diagnostic {
  const from = offsetOf(doc, place);
  const [word = ''] = /^\S*?(?=:?(?:\s|$))/.exec(doc.sliceString(from, doc.lineAt(from).to)) ?? [];
  return { from, to: from + word.length, severity, message: text };
}
