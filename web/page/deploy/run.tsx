/**
 * The web UI's dialog for deploying a stack. It shows the plan (a dry run), then the steps while the deploy is
 * submitted, and then the rollout's progress.
 */
import { signal } from '@preact/signals';
import { FlaskConical, Rocket } from 'lucide-preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { DeployProgressLine } from '../../../client/stack/progress-lines.js';
import type { UploadDeployRequest, SubmittedDeploy } from '../../protocol/deploy.js';
import { AdviceText, PlanOptions } from '../actions/advice.js';
import { resultToast } from '../actions/confirmation.js';
import { ActionFlow, type ActionFlowState, type ActionServer, type RunFailure } from '../actions/flow.js';
import { isNameConfirmed, NameConfirmation } from '../actions/name-confirmation.js';
import { PlanImpact, PlanView } from '../actions/plan.js';
import { urls } from '../router.js';
import { followCall } from '../link/calls.js';
import { openCall } from '../link/connection.js';
import { clock } from '../link/time.js';
import { DeployProgress } from '../stacks/progress.js';
import { Button, LinkButton } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { Loading } from '../ui/states.js';
import { Notice } from '../ui/status.js';

const LOG_LINES_MAX = 20;
const OPTION_LABELS = {
  '--prune': 'Prune',
  '--no-backup': 'No backup',
  '--rollback-on-failure': 'Roll back on failure',
  '--rehearse': 'Rehearse on a copy',
};

export interface DeployDialogProps {
  stack: string;
  deployment: UploadDeployRequest;
  /** Is called even if the dialog has been closed by then. */
  onSubmitted: (result: SubmittedDeploy) => void;
  onClose: () => void;
}

/**
 * The hint for each kind of failed deploy. `changed`: the cluster has changed since the plan was made. `unknown`: the
 * deploy may have been submitted. `refused`: any other error.
 */
const FAILURE_HINTS: Record<RunFailure['kind'], string> = {
  changed: 'This is the new plan.',
  unknown: 'If the deploy has started, it continues. This plan shows the remaining changes.',
  refused: '',
};

/**
 * Returns the dialog's state machine, and the deploy's progress messages. `basis` is a hash of the cluster state on
 * which the plan is based: the server refuses the deploy if that state has changed.
 */
function createDeployFlow({ stack, deployment, onSubmitted }: DeployDialogProps) {
  const lines = signal<readonly DeployProgressLine[]>([]);
  let rehearse = false;
  const server: ActionServer<UploadDeployRequest, SubmittedDeploy> = {
    plan: (request, handlers) => followCall('deploy.plan', () => request, handlers),
    run(request, basis, handlers) {
      lines.value = [];
      openCall(
        'deploy.run',
        { ...request, rehearse, basis },
        {
          onItem: (item) =>
            'line' in item ? (lines.value = [...lines.value, item.line]) : handlers.onItem(item.stored),
          onEnd: (failure) => handlers.onEnd(failure),
        },
      );
    },
  };
  /**
   * If the user has closed the dialog before the deploy was submitted completely, shows the outcome as a notification.
   */
  const onEnd = (
    { runFailure, result }: ActionFlowState<UploadDeployRequest, SubmittedDeploy>,
    isClosed: boolean,
  ): void => {
    if (result) onSubmitted(result);
    if (!isClosed) return;
    const text = runFailure
      ? `the deploy of stack ${stack}: ${runFailure.message}`
      : `stack ${stack} is being deployed`;
    resultToast.value = { tone: runFailure ? 'warn' : 'good', text, href: urls.stack(stack) };
  };
  const flow = new ActionFlow(deployment, server, clock, onEnd);
  const submit = (options: { rehearse: boolean }): void => {
    ({ rehearse } = options);
    flow.submit();
  };
  return { flow, lines, submit };
}

export function DeployDialog(props: DeployDialogProps) {
  const { stack, onClose } = props;
  const { flow, lines, submit } = useMemo(() => createDeployFlow(props), []);
  useEffect(() => {
    flow.start();
    return () => flow.close();
  }, []);
  const { phase, plan, planError, runFailure, result } = flow.state.value;
  const [typedName, setTypedName] = useState('');
  const hasBegun = phase === 'running' || phase === 'done';
  const isDisabled = phase !== 'ready' || !isNameConfirmed(plan, typedName);
  const footer = hasBegun ? (
    <>
      <span class="deploy-aside soft small">The deploy continues if you close this page.</span>
      <Button onClick={onClose}>Close</Button>
      <LinkButton variant="primary" href={urls.stack(stack)}>
        Open the stack
      </LinkButton>
    </>
  ) : (
    <>
      <Button onClick={onClose}>Back</Button>
      {plan?.canRehearse && (
        <Button icon={FlaskConical} disabled={isDisabled} onClick={() => submit({ rehearse: true })}>
          Rehearse on a copy, then deploy
        </Button>
      )}
      <Button
        variant={plan?.nameToConfirm === undefined ? 'primary' : 'danger'}
        icon={Rocket}
        disabled={isDisabled}
        onClick={() => submit({ rehearse: false })}
      >
        Deploy
      </Button>
    </>
  );
  return (
    <Dialog title={`Deploy ${stack}`} onClose={onClose} footer={footer}>
      <PlanOptions.Provider value={hasBegun ? undefined : OPTION_LABELS}>
        {runFailure && (
          <div role="alert">
            <Notice tone={runFailure.kind === 'refused' ? 'bad' : 'warn'}>
              <AdviceText text={runFailure.message} /> {FAILURE_HINTS[runFailure.kind]}
            </Notice>
          </div>
        )}
        {hasBegun ? (
          <SubmittedDeployView lines={lines.value} stored={result} />
        ) : planError !== undefined ? (
          <div role="alert">
            <Notice tone="bad">
              <AdviceText text={planError} />
            </Notice>
          </div>
        ) : plan && phase !== 'planning' ? (
          <>
            <PlanImpact plan={plan} />
            <NameConfirmation plan={plan} typedName={typedName} onText={setTypedName} />
            <PlanView plan={plan} />
          </>
        ) : (
          <Loading lines={5} />
        )}
      </PlanOptions.Provider>
    </Dialog>
  );
}

/**
 * `stored` is set once the cluster has stored all changes. Its `revision` numbers the stack's new version, and is 0 if
 * the cluster has recorded none.
 */
function SubmittedDeployView({
  lines,
  stored,
}: {
  lines: readonly DeployProgressLine[];
  stored: SubmittedDeploy | undefined;
}) {
  const listTexts = (wanted: DeployProgressLine['kind']): string[] =>
    lines.filter(({ kind }) => kind === wanted).map(({ text }) => text);
  const [steps, log] = [listTexts('step'), listTexts('log')];
  return (
    <>
      {!stored ? (
        <div role="status" aria-busy="true">
          <Notice tone="busy">{steps.at(-1) ?? listTexts('note').at(-1) ?? 'The managers check the plan again'}</Notice>
        </div>
      ) : stored.revision > 0 ? (
        <DeployProgress stack={stored.stack} revision={stored.revision} />
      ) : (
        <Notice tone="good">The changes are stored, without a new revision.</Notice>
      )}
      {lines.map(
        ({ kind, text }, index) =>
          (kind === 'note' || kind === 'warning') && (
            <Notice key={index} tone={kind === 'warning' ? 'warn' : 'idle'}>
              <AdviceText text={text} />
            </Notice>
          ),
      )}
      {!stored && log.length > 0 && <pre class="output">{log.slice(-LOG_LINES_MAX).join('\n')}</pre>}
      <details>
        <summary class="soft small">Steps</summary>
        <pre class="output">{steps.join('\n')}</pre>
      </details>
    </>
  );
}
