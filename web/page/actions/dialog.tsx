/**
 * The web UI's dialog for an action, such as scaling a service: its input fields, a plan (a dry run) that updates as
 * they change, and the button that runs the action. A new plan is first in the phase `shown`, and becomes `ready` to
 * confirm when the user has had time to see it.
 */
import './dialog.css';
import { useId, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { WebUiAction, ActionResult } from '../../protocol/actions.js';
import { currentPath, navigate } from '../router.js';
import { followCall } from '../link/calls.js';
import { outage } from '../link/cluster.js';
import { openCall, connectionStatus } from '../link/connection.js';
import { clock } from '../link/time.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { FormField } from '../ui/layout.js';
import { Loading } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { AdviceText, PlanOptions } from './advice.js';
import { resultToast } from './confirmation.js';
import { ActionFlow, type ActionFlowState, type ActionServer, type RunFailure } from './flow.js';
import { OPTION_LABELS } from './fields.js';
import { getActionForm } from './forms.js';
import { isNameConfirmed, NameConfirmation } from './name-confirmation.js';
import { PlanImpact, PlanView } from './plan.js';

/**
 * `basis` is a hash of the state that the plan was made from. The server refuses to run the action if that state has
 * changed.
 */
const server: ActionServer = {
  plan: (action, handlers) => followCall('action.plan', () => action, handlers),
  run: (action, basis, handlers) => void openCall('action.run', { action, basis }, handlers),
};

export function ActionDialog({ action: initialAction, onClose }: { action: WebUiAction; onClose: () => void }) {
  const id = useId();
  const flow = useMemo(
    () =>
      new ActionFlow(initialAction, server, clock, (finalState, isClosed) =>
        reportResult(finalState, isClosed, onClose),
      ),
    [],
  );
  useLayoutEffect(() => {
    flow.start({ isIncomplete: getActionForm(initialAction).validate?.(initialAction) !== undefined });
    return () => flow.close();
  }, []);
  const [typedName, setTypedName] = useState('');
  const state = flow.state.value;
  const { action, phase, plan, result } = state;
  const { getTitle, getButtonLabel, Fields, validate } = getActionForm(action);
  if (result?.secret) return <SigningSecretDialog result={result} onClose={onClose} />;
  const isConnected = connectionStatus.value.is === 'open';
  const nameToConfirm = plan?.nameToConfirm;
  const canSubmit = isConnected && isNameConfirmed(plan, typedName);
  const footer = (
    <>
      <Button variant="quiet" onClick={onClose}>
        {phase === 'running' ? 'Close' : 'Cancel'}
      </Button>
      {/* Has the focus unless a field takes it. Uses `aria-disabled`, since `disabled` would drop the focus. */}
      <Button
        variant={nameToConfirm === undefined ? 'primary' : 'danger'}
        type="submit"
        form={id}
        autofocus
        aria-disabled={phase !== 'ready' || !canSubmit}
        aria-busy={phase === 'running'}
        onKeyDown={ignoreRepeatedEnter}
      >
        {getButtonLabel(action)}
      </Button>
    </>
  );
  return (
    <Dialog title={getTitle(action)} onClose={onClose} footer={footer}>
      <PlanOptions.Provider value={OPTION_LABELS[action.kind] ?? {}}>
        <form
          id={id}
          class="action-form"
          onKeyDown={ignoreRepeatedEnter}
          onSubmit={(event) => {
            event.preventDefault();
            if (canSubmit) flow.submit();
          }}
        >
          {plan && <PlanImpact plan={plan} />}
          <NameConfirmation plan={plan} typedName={typedName} onText={setTypedName} />
          {Fields && (
            <fieldset class="action-fields" aria-busy={phase === 'running'}>
              <Fields action={action} onChange={(next) => flow.edit(next, validate?.(next))} />
            </fieldset>
          )}
          <Notices state={state} isConnected={isConnected} />
          {plan ? (
            <div class="action-plan" aria-busy={phase === 'planning' || phase === 'shown'} data-phase={phase}>
              <PlanView plan={plan} />
            </div>
          ) : (
            phase === 'planning' && state.planError === undefined && isConnected && <Loading lines={5} />
          )}
          <span class="unseen" role="status">
            {phase === 'running' ? 'Working' : phase === 'ready' && 'The plan is ready'}
          </span>
        </form>
      </PlanOptions.Provider>
    </Dialog>
  );
}

/** Holding down the Enter key that opened the dialog must not also confirm it. */
function ignoreRepeatedEnter(event: KeyboardEvent): void {
  if (event.repeat && event.key === 'Enter') event.preventDefault();
}

/**
 * Shows the result of an action as a toast (`resultToast`), unless the dialog is still open and shows the result
 * itself.
 */
function reportResult({ action, result, runFailure }: ActionFlowState, isClosed: boolean, close: () => void): void {
  const { getTitle, getResultUrl, opensResult } = getActionForm(action);
  const href = getResultUrl(action);
  if (result && !isClosed && result.secret) return;
  if (result) {
    if (!isClosed) close();
    if (!isClosed && opensResult && href !== currentPath.value) navigate(href);
    const secret = result.secret ? `. Its signing secret is not shown again: ${result.secret} ` : '';
    resultToast.value = { tone: secret ? 'warn' : 'good', text: result.text + secret, href };
  } else if (runFailure && isClosed) {
    const isUnknown = runFailure.kind === 'unknown';
    const text = `${getTitle(action)}: ${isUnknown ? 'it is not known whether this was done' : runFailure.message}`;
    resultToast.value = { tone: isUnknown ? 'warn' : 'bad', text, href };
  }
}

/**
 * Shows why the action or its plan has failed, or that the data may be stale. `outage` is set while the web UI's server
 * cannot confirm that its cluster state is current.
 */
function Notices({ state: { runFailure, planError }, isConnected }: { state: ActionFlowState; isConnected: boolean }) {
  return (
    <div class="action-notices" role="alert">
      {runFailure && <RunFailureNotice runFailure={runFailure} />}
      {!isConnected ? (
        <Notice tone="warn">The connection to the server is lost. You can continue when it is back.</Notice>
      ) : planError !== undefined && planError !== runFailure?.message ? (
        <Notice tone="bad">
          <AdviceText text={planError} />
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

function RunFailureNotice({ runFailure: { kind, message } }: { runFailure: RunFailure }) {
  switch (kind) {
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
          <AdviceText text={message} />
        </Notice>
      );
  }
}

/** Shows the signing secret of an alert channel (a webhook) that has just been added. */
const SigningSecretDialog = ({ result: { text, secret }, onClose }: { result: ActionResult; onClose: () => void }) => (
  <Dialog
    title="The channel is added"
    onClose={onClose}
    footer={
      <Button variant="primary" onClick={onClose}>
        Done
      </Button>
    }
  >
    <Notice tone="good">
      <Sentence text={text} />
    </Notice>
    <FormField label="Signing secret" hint="The receiver can check the signatures with it. It is not shown again.">
      <input class="code" readOnly autofocus value={secret} onFocus={({ currentTarget }) => currentTarget.select()} />
    </FormField>
  </Dialog>
);
