/**
 * The CodeMirror editor for one stack file in the web UI's Deploy view. The Tab key is not bound, so it moves the focus
 * as in any other field.
 */
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language';
import { lintGutter, setDiagnostics, type Diagnostic } from '@codemirror/lint';
import { Prec, type Text } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import type { UploadLocation, UploadDiagnostic } from '../../protocol/deploy.js';
import { isYaml } from './files.js';

export interface EditorProps {
  /** Pass the path as `key` too, since each file needs its own editor. */
  path: string;
  text: string;
  /**
   * Errors and warnings. Undefined while they belong to an older text: the existing underlines then move with the
   * edits.
   */
  diagnostics: readonly UploadDiagnostic[] | undefined;
  /** Whenever this is a new object, the cursor moves to its location. */
  jumpTarget: UploadLocation | undefined;
  onText: (text: string) => void;
  onSubmit: () => void;
}

const COLOURS = HighlightStyle.define([
  { tag: tags.propertyName, color: 'var(--series-1)' },
  { tag: tags.string, color: 'var(--series-2)' },
  { tag: [tags.labelName, tags.typeName], color: 'var(--series-3)' },
  { tag: [tags.comment, tags.meta, tags.punctuation], color: 'var(--text-soft)' },
]);

export function Editor({ path, text, diagnostics, jumpTarget, ...handlers }: EditorProps) {
  const element = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(null);
  const latestHandlers = useRef(handlers);
  latestHandlers.current = handlers;

  useLayoutEffect(() => {
    const submit = (): boolean => {
      latestHandlers.current.onSubmit();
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
        // Makes the editor ignore dropped files, whose text it would insert. The Deploy view adds them to the files to
        // deploy instead.
        EditorView.domEventHandlers({ drop: ({ dataTransfer }) => dataTransfer?.types.includes('Files') }),
        EditorView.updateListener.of(({ transactions, state }) => {
          if (transactions.some((transaction) => transaction.docChanged && !transaction.isUserEvent(EXTERNAL_CHANGE)))
            latestHandlers.current.onText(state.doc.toString());
        }),
      ],
    });
    return () => view.current?.destroy();
  }, []);

  useLayoutEffect(() => {
    const { doc } = view.current?.state ?? {};
    if (doc && doc.toString() !== text)
      view.current?.dispatch({ changes: { from: 0, to: doc.length, insert: text }, userEvent: EXTERNAL_CHANGE });
  }, [text]);

  useEffect(() => {
    const { state } = view.current ?? {};
    if (!state || !diagnostics) return;
    const fileDiagnostics = diagnostics.flatMap(({ place, ...diagnostic }) =>
      place?.path === path ? toEditorDiagnostic(state.doc, place, diagnostic) : [],
    );
    view.current?.dispatch(setDiagnostics(state, fileDiagnostics));
  }, [diagnostics]);

  useEffect(() => {
    if (!view.current || jumpTarget?.path !== path) return;
    const anchor = toOffset(view.current.state.doc, jumpTarget);
    view.current.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: 'center' }) });
    view.current.focus();
  }, [jumpTarget]);

  return <div class="deploy-editor" ref={element} />;
}

/**
 * Tags a change that comes from the `text` prop, not from the user. It is not reported to `onText`, so the file keeps
 * its original bytes.
 */
const EXTERNAL_CHANGE = 'given';

function toOffset(doc: Text, { line, column }: UploadLocation): number {
  const { from, to } = doc.line(Math.min(line, doc.lines));
  return Math.min(from + column - 1, to);
}

/** The server reports only a start position, so the word at that position is underlined. */
function toEditorDiagnostic(doc: Text, location: UploadLocation, { severity, text }: UploadDiagnostic): Diagnostic {
  const from = toOffset(doc, location);
  const [word = ''] = /^\S*?(?=:?(?:\s|$))/.exec(doc.sliceString(from, doc.lineAt(from).to)) ?? [];
  return { from, to: from + word.length, severity, message: text };
}
