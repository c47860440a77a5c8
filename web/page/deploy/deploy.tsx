/** The Deploy view: deploys a stack from pasted, dropped or picked files. `draft` holds the user's input. */
import './deploy.css';
import type { Signal } from '@preact/signals';
import { ArrowRight, FileLock } from 'lucide-preact';
import type { Ref } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Remark } from '../../protocol/deploy.js';
import { param } from '../address.js';
import { services } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { Card, Field, View } from '../ui/layout.js';
import { lazy } from '../ui/lazy.js';
import { Empty } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { bytesText, sentenceCase } from '../ui/words.js';
import * as draft from './draft.js';
import { FileList } from './file-list.js';
import { withText } from './files.js';
import { dropped } from './folder.js';
import { complete, take } from './intake.js';
import { Remarks } from './remarks.js';
import { RunDialog, type RunProps } from './run.js';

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
  const [run, setRun] = useState<Omit<RunProps, 'onClose'>>();
  const variablesField = useRef<HTMLTextAreaElement>(null);
  const isOver = useDrops(run === undefined);
  const asked = param('stack');
  useEffect(() => void (asked && (draft.name.value = asked)), [asked]);
  useEffect(() => draft.keepChecked(complete), []);

  const showPlan = (): void => {
    const stack = draft.verdict.value?.checked?.name;
    if (!stack || !draft.isReady.value) return;
    const options = { prune: draft.prune.value, rollbackOnFailure: draft.rollbackOnFailure.value };
    setRun({ stack, deployment: { upload: draft.upload(), ...options } });
  };
  const addVariable = (name: string): void => {
    draft.variables.value = `${draft.variables.value.replace(/([^\n])$/, '$1\n')}${name}=`;
    variablesField.current?.focus();
  };
  return (
    <View
      title="Deploy"
      about="Nothing changes until you have seen the plan."
      actions={
        <>
          {!draft.isEmpty.value && (
            <Button look="quiet" onClick={draft.clear}>
              Start over
            </Button>
          )}
          <Button look="primary" icon={ArrowRight} disabled={!draft.isReady.value} onClick={showPlan}>
            Show the plan
          </Button>
        </>
      }
    >
      {draft.refusal.value && (
        <div role="alert">
          <Notice tone="warn">
            <Sentence text={draft.refusal.value} />
          </Notice>
        </div>
      )}
      <div class="deploy" data-dropping={isOver || undefined}>
        <section class="card deploy-main" aria-label="Editor">
          <Shown onSubmit={showPlan} />
          <Remarks onVariable={addVariable} />
        </section>
        <div class="column">
          <FileList />
          <Settings variablesField={variablesField} />
        </div>
      </div>
      {run && <RunDialog {...run} onClose={() => setRun(undefined)} />}
    </View>
  );
}

/**
 * Accepts files that are dropped anywhere in the window, where the browser would otherwise navigate to them. Returns
 * whether files are being dragged over the window.
 */
function useDrops(isOpen: boolean): boolean {
  const [isOver, setOver] = useState(false);
  useEffect(() => {
    const listening = new AbortController();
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
        { signal: listening.signal },
      );
    on('dragover', () => setOver(isOpen));
    on('dragleave', (_, { relatedTarget }) => relatedTarget ?? setOver(false));
    on('drop', (data) => {
      setOver(false);
      if (!isOpen) return;
      dropped(data).then(
        ({ files, folders }) => take(files, folders),
        () => (draft.refusal.value = 'the browser cannot read this folder'),
      );
    });
    return () => listening.abort();
  }, [isOpen]);
  return isOver;
}

function Shown({ onSubmit }: { onSubmit: () => void }) {
  const file = draft.shown.value;
  const { path, bytes, content, isCompose } = file;
  return (
    <>
      <div class="deploy-head">
        <h2 class="code clip" title={path}>
          <bdi>{path}</bdi>
        </h2>
        {draft.isEmpty.value ? (
          <Button look="quiet" onClick={() => draft.replace(file, withText(file, EXAMPLE))}>
            Begin with an example
          </Button>
        ) : (
          <label class="deploy-check small">
            <input
              type="checkbox"
              checked={isCompose}
              onChange={() => draft.replace(file, { ...file, isCompose: !isCompose })}
            />
            Compose file
          </label>
        )}
      </div>
      <div class="deploy-text">
        {'text' in content ? (
          <Editor
            key={path}
            path={path}
            text={content.text}
            remarks={draft.isChecking.value ? undefined : (draft.verdict.value?.checked?.remarks ?? NONE)}
            goal={draft.goal.value.place}
            onText={(text) => draft.replace(file, withText(file, text))}
            onSubmit={onSubmit}
          />
        ) : (
          <Empty icon={FileLock} title={sentenceCase(content.error)}>
            <p>A secret or config gets its {bytesText(bytes.length)} as they are.</p>
          </Empty>
        )}
      </div>
    </>
  );
}

const NONE: readonly Remark[] = [];

function Settings({ variablesField }: { variablesField: Ref<HTMLTextAreaElement> }) {
  const { name = '', nameProblem = '' } = draft.verdict.value?.checked ?? {};
  const exists = services.all().some(({ stack }) => stack === name);
  const about = exists ? 'This stack exists, and will be updated.' : 'This will be a new stack.';
  return (
    <Card title="Stack">
      <div class="column">
        <Field label="Name" hint={name ? about : sentenceCase(nameProblem) || 'Or write "name:" in the file.'}>
          <input
            value={draft.name.value}
            placeholder={name}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            onInput={({ currentTarget }) => (draft.name.value = currentTarget.value)}
          />
        </Field>
        <Field label="Variables" hint="One NAME=value per line. These override .env.">
          <textarea
            ref={variablesField}
            class="code"
            rows={2}
            value={draft.variables.value}
            placeholder="NAME=value"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            onInput={({ currentTarget }) => (draft.variables.value = currentTarget.value)}
          />
        </Field>
        <Option value={draft.rollbackOnFailure} title="Roll back on failure">
          Return to the last good revision.
        </Option>
        <Option value={draft.prune} title="Prune">
          Remove the services, secrets and configs that are no longer in the files.
        </Option>
      </div>
    </Card>
  );
}

const Option = ({ value, title, children }: { value: Signal<boolean>; title: string; children: string }) => (
  <label class="deploy-option small">
    <input
      type="checkbox"
      checked={value.value}
      onChange={({ currentTarget }) => (value.value = currentTarget.checked)}
    />
    <strong>{title}</strong>
    <span class="soft">{children}</span>
  </label>
);
