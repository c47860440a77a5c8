import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import type { WebUiAction, ActionPlan } from '../../protocol/actions.js';
import { ActionFlow, MIN_READING_MS, PLAN_DEBOUNCE_MS, type ActionServer } from './flow.js';

const scale = (replicas: number): WebUiAction => ({ kind: 'scale', service: 'web', replicas });
const failure = (code: string) => ({ code, message: code.toLowerCase(), isPassing: false });

function started(action: WebUiAction) {
  const clock = new SimClock();
  const plans: { action: WebUiAction; handlers: Parameters<ActionServer['plan']>[1]; isCancelled: boolean }[] = [];
  const runs: { action: WebUiAction; basis: string; handlers: Parameters<ActionServer['run']>[2] }[] = [];
  const ends: unknown[] = [];
  const server: ActionServer = {
    plan: (asked, handlers) => {
      const call = { action: asked, handlers, isCancelled: false };
      plans.push(call);
      return () => (call.isCancelled = true);
    },
    run: (asked, basis, handlers) => void runs.push({ action: asked, basis, handlers }),
  };
  const flow = new ActionFlow(action, server, clock, ({ result: outcome, runFailure: setback }, isClosed) =>
    ends.push([outcome?.text ?? setback?.kind, isClosed]),
  );
  flow.start();
  const answer = (basis: string, more: Partial<ActionPlan> = {}): void =>
    plans.at(-1)?.handlers.onItem({
      command: '',
      losses: [],
      downtimes: [],
      changes: [],
      notes: [],
      warnings: [],
      isNothing: false,
      basis,
      ...more,
    });
  const show = (basis: string, more: Partial<ActionPlan> = {}): Promise<unknown> => {
    answer(basis, more);
    return clock.advance(MIN_READING_MS);
  };
  return { flow, clock, plans, runs, ends, answer, show };
}

test('flow: it runs only the plan of the present fields, after the user could see it, and once', async () => {
  const { flow, clock, plans, runs, answer, show } = started(scale(1));
  await show('one');
  for (const replicas of [2, 25]) flow.edit(scale(replicas));
  flow.submit();
  await clock.advance(PLAN_DEBOUNCE_MS);
  assert.deepEqual(
    plans.map(({ action, isCancelled }) => [action, isCancelled]),
    [
      [scale(1), true],
      [scale(25), false],
    ],
  );
  answer('many');
  flow.submit();
  assert.equal(runs.length, 0);
  await clock.advance(MIN_READING_MS);
  flow.submit();
  flow.submit();
  assert.deepEqual(
    runs.map(({ action, basis }) => [action, basis]),
    [[scale(25), 'many']],
  );
});

test('flow: nothing runs with invalid fields, after a refusal, or if nothing would change', async () => {
  const { flow, clock, plans, runs, show } = started(scale(1));
  await show('one', { isNothing: true });
  flow.submit();
  flow.edit(scale(2));
  await clock.advance(PLAN_DEBOUNCE_MS);
  plans.at(-1)?.handlers.onEnd(failure('USAGE'));
  flow.submit();
  assert.equal(flow.state.value.planError, 'usage');
  flow.edit(scale(NaN), 'no number');
  await clock.advance(PLAN_DEBOUNCE_MS + MIN_READING_MS);
  flow.submit();
  assert.deepEqual([plans.length, runs.length, flow.state.value.planError], [2, 0, 'no number']);
});

test('flow: after a failed run it says why, and waits with a new plan', async () => {
  const { flow, runs, show } = started(scale(2));
  await show('first');
  for (const [code, is] of [
    ['PAGE_PLAN_CHANGED', 'changed'],
    ['UNREACHABLE', 'unknown'],
    ['OUTCOME_UNKNOWN', 'unknown'],
    ['QUORUM_LOST', 'refused'],
  ] as const) {
    flow.submit();
    runs.at(-1)?.handlers.onEnd(failure(code));
    flow.submit();
    await show(code);
    assert.equal(flow.state.value.runFailure?.kind, is);
  }
  assert.deepEqual(
    runs.map(({ basis }) => basis),
    ['first', 'PAGE_PLAN_CHANGED', 'UNREACHABLE', 'OUTCOME_UNKNOWN'],
  );
});

test('flow: the URL of a channel is sent only with the run, whose end is told also after the dialog is closed', async () => {
  const add = { kind: 'add-channel', url: '', name: '' } as const;
  const { flow, clock, plans, runs, ends, show } = started(add);
  await show('add');
  flow.edit({ ...add, url: 'https://hook/secret', name: 'ops' });
  await clock.advance(PLAN_DEBOUNCE_MS);
  await show('named');
  flow.submit();
  flow.close();
  runs[0]?.handlers.onItem({ text: 'added' });
  runs[0]?.handlers.onEnd(failure('UNREACHABLE'));
  assert.doesNotMatch(JSON.stringify(plans), /secret/);
  assert.match(JSON.stringify(runs), /secret/);
  assert.deepEqual(ends, [['added', true]]);
});
