/**
 * The web UI's Deploy view: deploys a stack from pasted, dropped or picked files. `draft` holds the user's input, and
 * the result of the server's last validation of it (`lastCheck`, whose `remarks` are the errors and warnings). The
 * "plan" lists what the deploy would change, and a revision is a stored version of the stack.
 */
import './deploy.css';
import { batch } from '@preact/signals';
import { ArrowRight, Download, FileDiff, FileLock } from 'lucide-preact';
import type { Ref } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { formatShortList } from '../../../lib/short-list.js';
import { HIDDEN } from '../../../lib/hidden.js';
import type { StackUpload, UploadDiagnostic } from '../../protocol/deploy.js';
import { getQueryParam } from '../router.js';
import { services } from '../link/cluster.js';
import { openCall } from '../link/connection.js';
import { Button } from '../ui/button.js';
import { download } from '../ui/download.js';
import { Card, FormField, View } from '../ui/layout.js';
import { lazy } from '../ui/lazy.js';
import { EmptyState } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { formatSize, toSentenceCase } from '../ui/format.js';
import { DiscardDialog } from './discard.js';
import { withSubmission } from './draft-state.js';
import * as draft from './draft.js';
import { FileList } from './file-list.js';
import { fromBase64, withText } from './files.js';
import { readDroppedItems } from './dropped-items.js';
import { completeDraft, importFiles } from './import-files.js';
import { DiagnosticList } from './diagnostics.js';
import { PatchDialog } from './patch.js';
import { DeployDialog, type DeployDialogProps } from './run.js';
import { FailedDeployNotice, FollowNotice, StoredFilesLoader } from './stored-files.js';

const Editor = lazy(async () => (await import('./editor.js')).Editor);

const EXAMPLE = `name: hello

services:
  web:
    image: nginx:\${TAG:-alpine}
    ports:
      - "8080:80"
    deploy:
      replicas: 2
`;

export function DeployView() {
  const [openDialog, setOpenDialog] = useState<Omit<DeployDialogProps, 'onClose'>>();
  const [patchUpload, setPatchUpload] = useState<StackUpload>();
  const variablesField = useRef<HTMLTextAreaElement>(null);
  const isDragOver = useFileDrop(!openDialog && !patchUpload && !draft.pendingDiscard.value);
  const stackParam = getQueryParam('stack');
  // Before the first paint, so that the draft of another stack is never shown.
  useLayoutEffect(() => draft.open(stackParam), [stackParam]);
  const { base, origin } = draft.current.value;
  const isEdit = base !== undefined;
  const { edited } = origin;
  useEffect(() => draft.checkOnChange(completeDraft), []);

  const showPlan = (): void => {
    const stack = draft.lastCheck.value?.checked?.name;
    if (!stack || !draft.isReady.value) return;
    const { content } = draft.current.value;
    setOpenDialog({
      stack,
      deployment: { upload: draft.buildUpload(), ...draft.options.value },
      onSubmitted: (result) =>
        batch(() => {
          draft.update((old) => withSubmission(old, content, result), stackParam);
          draft.deployCount.value++;
        }),
    });
  };
  const addVariable = (name: string): void => {
    draft.edit({ variables: `${draft.variables.value.replace(/([^\n])$/, '$1\n')}${name}=` });
    variablesField.current?.focus();
  };
  return (
    <View
      title={isEdit ? `Edit ${draft.name.value}` : 'Deploy'}
      subtitle={
        isEdit ? 'Built images and secrets stay as they are deployed.' : 'Nothing changes until you have seen the plan.'
      }
      actions={
        <>
          {(isEdit ? draft.status.value !== 'saved' : !draft.isEmpty.value) && (
            <Button variant="quiet" onClick={draft.startOver}>
              Start over
            </Button>
          )}
          {!draft.isEmpty.value && (
            <Button
              icon={Download}
              disabled={draft.files.value.every(({ isCompose }) => !isCompose)}
              onClick={downloadFiles}
            >
              Download the files
            </Button>
          )}
          {isEdit && (
            <Button icon={FileDiff} disabled={!draft.isReady.value} onClick={() => setPatchUpload(draft.buildUpload())}>
              Patch
            </Button>
          )}
          <Button variant="primary" icon={ArrowRight} disabled={!draft.isReady.value} onClick={showPlan}>
            Show the plan
          </Button>
        </>
      }
    >
      {stackParam && <StoredFilesLoader key={stackParam} stack={stackParam} />}
      <FailedDeployNotice />
      {isEdit && <FollowNotice stack={draft.name.value} />}
      {edited.length > 0 && (
        <Notice tone="idle">
          Edited here: {formatShortList(edited)}. <strong>Patch</strong> brings that into your checkout.
        </Notice>
      )}
      {draft.importError.value && (
        <div role="alert">
          <Notice tone="warn">
            <Sentence text={draft.importError.value} />
          </Notice>
        </div>
      )}
      <div class="deploy" data-dropping={isDragOver || undefined}>
        <section class="card deploy-main" aria-label="Editor">
          <EditorPane onSubmit={showPlan} />
          <DiagnosticList onVariable={addVariable} />
        </section>
        <div class="column">
          <FileList />
          <StackSettings variablesField={variablesField} />
        </div>
      </div>
      {openDialog && <DeployDialog {...openDialog} onClose={() => setOpenDialog(undefined)} />}
      {patchUpload && <PatchDialog upload={patchUpload} onClose={() => setPatchUpload(undefined)} />}
      <DiscardDialog />
    </View>
  );
}

function downloadFiles(): void {
  const name = draft.lastCheck.value?.checked?.name || draft.name.value || 'stack';
  openCall('deploy.archive', draft.buildUpload(), {
    onItem: ({ data }) => download(`${name}.tar.gz`, fromBase64(data)),
    onEnd: (failure) => failure && (draft.importError.value = failure.message),
  });
}

/**
 * Accepts files that are dropped anywhere in the window, where the browser would otherwise navigate to them. Returns
 * whether files are being dragged over the window.
 */
function useFileDrop(isEnabled: boolean): boolean {
  const [isDragOver, setDragOver] = useState(false);
  useEffect(() => {
    const listeners = new AbortController();
    const on = (
      type: 'dragover' | 'dragleave' | 'drop',
      listener: (data: DataTransfer, event: DragEvent) => void,
    ): void =>
      addEventListener(
        type,
        (event) => {
          if (!event.dataTransfer?.types.includes('Files')) return;
          event.preventDefault();
          listener(event.dataTransfer, event);
        },
        { signal: listeners.signal },
      );
    on('dragover', () => setDragOver(isEnabled));
    on('dragleave', (_, { relatedTarget }) => relatedTarget ?? setDragOver(false));
    on('drop', (data) => {
      setDragOver(false);
      if (!isEnabled) return;
      const { files, folders } = readDroppedItems(data);
      void importFiles(files, folders);
    });
    return () => listeners.abort();
  }, [isEnabled]);
  return isDragOver;
}

function EditorPane({ onSubmit }: { onSubmit: () => void }) {
  const file = draft.openFile.value;
  const { path, bytes, content, isCompose } = file;
  return (
    <>
      <div class="deploy-head">
        <h2 class="code clip" title={path}>
          <bdi>{path}</bdi>
        </h2>
        {draft.isEmpty.value ? (
          <Button variant="quiet" onClick={() => draft.putFile(withText(file, EXAMPLE))}>
            Begin with an example
          </Button>
        ) : !isCompose && draft.isMounted(path) ? null : (
          <label class="deploy-check small">
            <input
              type="checkbox"
              checked={isCompose}
              onChange={() => draft.putFile({ ...file, isCompose: !isCompose })}
            />
            Compose file
          </label>
        )}
      </div>
      <div class="deploy-text">
        {'text' in content ? (
          <Editor
            key={`${draft.openStack.value} ${path}`}
            path={path}
            text={content.text}
            diagnostics={
              draft.isChecking.value ? undefined : (draft.lastCheck.value?.checked?.remarks ?? NO_DIAGNOSTICS)
            }
            jumpTarget={draft.editorTarget.value.place}
            onText={(text) => draft.putFile(withText(file, text))}
            onSubmit={onSubmit}
          />
        ) : (
          <EmptyState icon={FileLock} title={toSentenceCase(content.error)}>
            <p>Its {formatSize(bytes.length)} are sent as they are.</p>
          </EmptyState>
        )}
      </div>
    </>
  );
}

const NO_DIAGNOSTICS: readonly UploadDiagnostic[] = [];

const VARIABLE_ROWS = { min: 3, max: 16 };

function StackSettings({ variablesField }: { variablesField: Ref<HTMLTextAreaElement> }) {
  const { name = '', nameProblem = '' } = draft.lastCheck.value?.checked ?? {};
  const variables = draft.variables.value;
  const exists = services.list().some(({ stack }) => stack === name);
  const nameHint = exists ? 'This stack exists, and will be updated.' : 'This will be a new stack.';
  return (
    <Card title="Stack">
      <div class="column">
        <FormField label="Name" hint={name ? nameHint : toSentenceCase(nameProblem) || 'Or write "name:" in the file.'}>
          <input
            value={draft.name.value}
            readOnly={draft.current.value.base !== undefined}
            placeholder={name}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            onInput={({ currentTarget }) => draft.edit({ name: currentTarget.value })}
          />
        </FormField>
        <FormField
          label="Variables"
          hint={`Written as in .env, which they override.${variables.includes(HIDDEN) ? ` ${HIDDEN} keeps the deployed value.` : ''}`}
        >
          <textarea
            ref={variablesField}
            class="code"
            rows={Math.min(VARIABLE_ROWS.max, Math.max(VARIABLE_ROWS.min, variables.split('\n').length + 1))}
            value={variables}
            placeholder="NAME=value"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            onInput={({ currentTarget }) => draft.edit({ variables: currentTarget.value })}
          />
        </FormField>
        <OptionCheckbox option="rollbackOnFailure" title="Roll back on failure">
          Return to the last good revision.
        </OptionCheckbox>
        <OptionCheckbox option="skipBackup" title="No backup">
          Upgrade an app without storing a backup set first.
        </OptionCheckbox>
        <OptionCheckbox option="prune" title="Prune">
          Remove the services, secrets and configs that are no longer in the files.
        </OptionCheckbox>
      </div>
    </Card>
  );
}

const OptionCheckbox = ({
  option,
  title,
  children,
}: {
  option: keyof draft.DraftOptions;
  title: string;
  children: string;
}) => (
  <label class="deploy-option small">
    <input
      type="checkbox"
      checked={draft.options.value[option]}
      onChange={({ currentTarget }) => draft.setOptions({ [option]: currentTarget.checked })}
    />
    <strong>{title}</strong>
    <span class="soft">{children}</span>
  </label>
);
