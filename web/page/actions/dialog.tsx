/**
 * The dialog of an action: its input fields, a plan that updates as they change, and the button that runs the action.
 */
import './dialog.css';
import { useId, useLayoutEffect, useMemo } from 'preact/hooks';
import type { Action, Outcome } from '../../protocol/actions.js';
import { follow } from '../link/calls.js';
import { outage } from '../link/cluster.js';
import { open, status } from '../link/connection.js';
import { clock } from '../link/time.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { Field } from '../ui/layout.js';
import { Loading } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { confirmation } from './confirmation.js';
import { ActionFlow, type Flow, type Server, type Setback } from './flow.js';
import { formOf } from './forms.js';
import { PlanView } from './plan.js';

const server: Server = {
  plan: (action, handlers) => follow('action.plan', () => action, handlers),
  run: (action, basis, handlers) => void open('action.run', { action, basis }, handlers),
};

export function ActionDialog({ action: first, onClose }: { action: Action; onClose: () => void }) {
  const id = useId();
  const flow = useMemo(
    () => new ActionFlow(first, server, clock, (ended, isClosed) => tell(ended, isClosed, onClose)),
    [],
  );
  useLayoutEffect(() => {
    flow.start();
    return () => flow.close();
  }, []);
  const state = flow.state.value;
  const { action, phase, outcome } = state;
  const { title, button, Fields, refusal } = formOf(action);
  if (outcome?.secret) return <Secret outcome={outcome} onClose={onClose} />;
  const isConnected = status.value.is === 'open';
  const footer = (
    <>
      <Button look="quiet" onClick={onClose}>
        {phase === 'running' ? 'Close' : 'Cancel'}
      </Button>
      {/* Focused unless a field takes the focus. `disabled` would drop the focus, hence `aria-disabled`. */}
      <Button
        look="primary"
        type="submit"
        form={id}
        autofocus
        aria-disabled={phase !== 'ready' || !isConnected}
        aria-busy={phase === 'running'}
        onKeyDown={ignoreRepeatedEnter}
      >
        {button(action)}
      </Button>
    </>
  );
  return (
    <Dialog title={title(action)} onClose={onClose} footer={footer}>
      <form
        id={id}
        class="action-form"
        onKeyDown={ignoreRepeatedEnter}
        onSubmit={(event) => {
          event.preventDefault();
          if (isConnected) flow.submit();
        }}
      >
        {Fields && (
          <fieldset class="action-fields" aria-busy={phase === 'running'}>
            <Fields action={action} onChange={(next) => flow.edit(next, refusal?.(next))} />
          </fieldset>
        )}
        <Notices state={state} isConnected={isConnected} />
        {state.plan ? (
          <div class="action-plan" aria-busy={phase === 'planning' || phase === 'shown'} data-phase={phase}>
            <PlanView plan={state.plan} />
          </div>
        ) : (
          state.refusal === undefined && isConnected && <Loading lines={5} />
        )}
        <span class="unseen" role="status">
          {phase === 'running' ? 'Working' : phase === 'ready' && 'The plan is ready'}
        </span>
      </form>
    </Dialog>
  );
}

/** Holding down the Enter key that opened the dialog must not also confirm it. */
function ignoreRepeatedEnter(event: KeyboardEvent): void {
  if (event.repeat && event.key === 'Enter') event.preventDefault();
}

/** Shows the result of a run as a toast, unless the dialog is still open and shows the result itself. */
function tell({ action, outcome, setback }: Flow, isClosed: boolean, close: () => void): void {
  const { title, watch } = formOf(action);
  const href = watch(action);
  if (outcome && !isClosed && outcome.secret) return;
  if (outcome) {
    if (!isClosed) close();
    const secret = outcome.secret ? `. Its signing secret is not shown again: ${outcome.secret} ` : '';
    confirmation.value = { tone: secret ? 'warn' : 'good', text: outcome.text + secret, href };
  } else if (setback && isClosed) {
    const isUnknown = setback.is === 'unknown';
    const text = `${title(action)}: ${isUnknown ? 'it is not known whether this was done' : setback.message}`;
    confirmation.value = { tone: isUnknown ? 'warn' : 'bad', text, href };
  }
}

function Notices({ state: { setback, refusal }, isConnected }: { state: Flow; isConnected: boolean }) {
  return (
    <div class="action-notices" role="alert">
      {setback && <SetbackView setback={setback} />}
      {!isConnected ? (
        <Notice tone="warn">The connection to the server is lost. You can continue when it is back.</Notice>
      ) : refusal !== undefined && refusal !== setback?.message ? (
        <Notice tone="bad">
          <Sentence text={refusal} />
        </Notice>
      ) : (
        outage.value && (
          <Notice tone="warn">
            <strong>This may be out of date.</strong> <Sentence text={outage.value.why} />
          </Notice>
        )
      )}
    </div>
  );
}

function SetbackView({ setback: { is, message } }: { setback: Setback }) {
  switch (is) {
    case 'changed':
      return (
        <Notice tone="warn">
          <strong>Nothing was done,</strong> since the cluster has changed meanwhile. Here is the new plan.
        </Notice>
      );
    case 'unknown':
      return (
        <Notice tone="warn">
          <strong>It is not known whether this was done.</strong> <Sentence text={message} /> Check the timeline before
          you do it again.
        </Notice>
      );
    case 'refused':
      return (
        <Notice tone="bad">
          <Sentence text={message} />
        </Notice>
      );
  }
}

const Secret = ({ outcome: { text, secret }, onClose }: { outcome: Outcome; onClose: () => void }) => (
  <Dialog
    title="The channel is added"
    onClose={onClose}
    footer={
      <Button look="primary" onClick={onClose}>
        Done
      </Button>
    }
  >
    <Notice tone="good">
      <Sentence text={text} />
    </Notice>
    <Field label="Signing secret" hint="The receiver can check the signatures with it. It is not shown again.">
      <input class="code" readOnly autofocus value={secret} onFocus={({ currentTarget }) => currentTarget.select()} />
    </Field>
  </Dialog>
);
