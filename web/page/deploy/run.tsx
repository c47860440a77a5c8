/**
 * The dialog of a deploy. It shows the plan, then the steps while the deploy is submitted, and then the rollout's
 * progress.
 */
import { signal } from '@preact/signals';
import { Rocket } from 'lucide-preact';
import { useEffect, useMemo } from 'preact/hooks';
import type { Line } from '../../../stackfiles/deploy/progress-lines.js';
import type { Deployment, Stored } from '../../protocol/deploy.js';
import { confirmation } from '../actions/confirmation.js';
import { ActionFlow, type Flow, type Server, type Setback } from '../actions/flow.js';
import { PlanView } from '../actions/plan.js';
import { to } from '../address.js';
import { follow } from '../link/calls.js';
import { open } from '../link/connection.js';
import { clock } from '../link/time.js';
import { DeployProgress } from '../stacks/progress.js';
import { Button, LinkButton } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { Loading } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { Sentence } from '../ui/text.js';

export interface RunProps {
  stack: string;
  deployment: Deployment;
  onClose: () => void;
}

const SETBACKS: Record<Setback['is'], string> = {
  changed: 'This is the new plan.',
  unknown: 'If the deploy has started, it continues. This plan shows the remaining changes.',
  refused: '',
};

function flowOf({ stack, deployment }: RunProps) {
  const lines = signal<readonly Line[]>([]);
  const server: Server<Deployment, Stored> = {
    plan: (asked, handlers) => follow('deploy.plan', () => asked, handlers),
    run(asked, basis, handlers) {
      lines.value = [];
      open(
        'deploy.run',
        { ...asked, basis },
        {
          onItem: (news) =>
            'line' in news ? (lines.value = [...lines.value, news.line]) : handlers.onItem(news.stored),
          onEnd: (failure) => handlers.onEnd(failure),
        },
      );
    },
  };
  const onEnd = ({ setback }: Flow<Deployment, Stored>, isClosed: boolean): void => {
    if (!isClosed) return;
    const text = setback ? `the deploy of stack ${stack}: ${setback.message}` : `stack ${stack} is being deployed`;
    confirmation.value = { tone: setback ? 'warn' : 'good', text, href: to.stack(stack) };
  };
  return { flow: new ActionFlow(deployment, server, clock, onEnd), lines };
}

export function RunDialog(props: RunProps) {
  const { stack, onClose } = props;
  const { flow, lines } = useMemo(() => flowOf(props), []);
  useEffect(() => {
    flow.start();
    return () => flow.close();
  }, []);
  const { phase, plan, refusal, setback, outcome } = flow.state.value;
  const hasBegun = phase === 'running' || phase === 'done';
  const footer = hasBegun ? (
    <>
      <span class="deploy-aside soft small">The deploy continues if you close this page.</span>
      <Button onClick={onClose}>Close</Button>
      <LinkButton look="primary" href={to.stack(stack)}>
        Open the stack
      </LinkButton>
    </>
  ) : (
    <>
      <Button onClick={onClose}>Back</Button>
      <Button look="primary" icon={Rocket} disabled={phase !== 'ready'} onClick={() => flow.submit()}>
        Deploy
      </Button>
    </>
  );
  return (
    <Dialog title={`Deploy ${stack}`} onClose={onClose} footer={footer}>
      {setback && (
        <div role="alert">
          <Notice tone={setback.is === 'refused' ? 'bad' : 'warn'}>
            <Sentence text={setback.message} /> {SETBACKS[setback.is]}
          </Notice>
        </div>
      )}
      {hasBegun ? (
        <Running lines={lines.value} stored={outcome} />
      ) : refusal !== undefined ? (
        <div role="alert">
          <Notice tone="bad">
            <Sentence text={refusal} />
          </Notice>
        </div>
      ) : plan && phase !== 'planning' ? (
        <PlanView plan={plan} />
      ) : (
        <Loading lines={5} />
      )}
    </Dialog>
  );
}

function Running({ lines, stored }: { lines: readonly Line[]; stored: Stored | undefined }) {
  const steps = lines.filter(({ kind }) => kind === 'step').map(({ text }) => text);
  return (
    <>
      {!stored ? (
        <div role="status" aria-busy="true">
          <Notice tone="busy">{steps.at(-1) ?? 'The managers check the plan again'}</Notice>
        </div>
      ) : stored.revision > 0 ? (
        <DeployProgress stack={stored.stack} revision={stored.revision} />
      ) : (
        <Notice tone="good">The changes are stored, without a revision. Open the stack to see its tasks.</Notice>
      )}
      {lines.map(
        ({ kind, text }, index) =>
          kind !== 'step' && (
            <Notice key={index} tone={kind === 'warning' ? 'warn' : 'idle'}>
              <Sentence text={text} />
            </Notice>
          ),
      )}
      <details>
        <summary class="soft small">Steps</summary>
        <pre class="output">{steps.join('\n')}</pre>
      </details>
    </>
  );
}
